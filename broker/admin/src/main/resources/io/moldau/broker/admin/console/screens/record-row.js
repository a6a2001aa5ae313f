// One record: a line that expands to its key, value and headers.
import { h } from "preact";
import { useState } from "preact/hooks";
import { call, toApiError } from "../lib/api.js";
import { bdi, button, dd, div, dl, dt, li, pre, span, strong } from "../lib/dom.js";
import { bytes, count, isoTime, localTime } from "../lib/format.js";
import { bytesOf, hex, hexDump, isJson, jsonTokens, textOf } from "../lib/payload.js";
import { segmented } from "../ui/fields.js";
import { openDialog } from "../ui/overlays.js";
import { action, badge, CopyButton, errorNotice } from "../ui/parts.js";
import { escaped, muted, text } from "../ui/text.js";
import { ProduceDialog } from "./record-dialogs.js";
import { ResendDialog } from "./resend-dialog.js";

/** @typedef {{topic: string, record: Api.TopicRecord, onProduced: () => void}} RecordProps */

const PREVIEW_CHARACTERS = 240;
const PREVIEW_BYTES = 32;
const FULL_BYTES = 1 << 20;

/** Larger JSON is indented but not colored, because each token is an element. */
const COLORED_TOKENS_MAX = 10_000;

/** @param {import("../lib/payload.js").JsonToken[]} tokens */
function colored(tokens) {
  return tokens.length > COLORED_TOKENS_MAX
    ? escaped(tokens.map((token) => token.text).join(""), true)
    : tokens.map((token) => (token.kind === "syntax" ? token.text : bdi(`json-${token.kind}`, escaped(token.text))));
}

/** @param {Api.RecordData | null} data */
function preview(data) {
  if (data === null || data.sizeBytes === 0) {
    return span("absent", data === null ? "null" : "empty");
  }
  if (data.text === null) {
    return [
      badge(data.schemaId === null ? "Binary" : `Schema ${data.schemaId}`),
      " ",
      hex(bytesOf(data).subarray(0, PREVIEW_BYTES)),
    ];
  }
  return data.text.length <= 4 * PREVIEW_CHARACTERS && isJson(data.text)
    ? colored(jsonTokens(data.text, false))
    : bdi(null, escaped(data.text.slice(0, PREVIEW_CHARACTERS)));
}

/** @param {{name: string, data: Api.RecordData | null}} props */
function Payload({ name, data }) {
  const [selected, setSelected] = useState("");
  if (data === null || data.sizeBytes === 0) {
    return div("payload", div("payload-header", strong(null, name), preview(data)));
  }
  const content = textOf(data);
  /** @type {[string, string][]} */
  const formats = [
    ["text", "Text"],
    ["hex", "Hex"],
  ];
  if (data.text !== null && isJson(content)) {
    formats.unshift(["json", "JSON"]);
  }
  const format = selected || (data.text === null ? "hex" : (formats[0]?.[0] ?? "text"));
  const views = {
    json: () => colored(jsonTokens(content, true)),
    text: () => escaped(content, true),
    hex: () => hexDump(bytesOf(data)),
  };
  return div(
    "payload",
    div(
      "payload-header",
      strong(null, name),
      muted(bytes(data.sizeBytes)),
      data.schemaId !== null && badge(`Schema ${data.schemaId}`, "info"),
      data.truncated && badge("Truncated", "warning"),
      segmented(`Format of the ${name.toLowerCase()}`, { value: format, onValue: setSelected }, formats),
      h(CopyButton, {
        value: format === "hex" ? hex(bytesOf(data)) : content,
        label: `Copy the ${name.toLowerCase()}`,
      }),
    ),
    pre(
      { class: format, dir: format === "text" ? "auto" : "ltr", tabIndex: 0 },
      views[/** @type {keyof typeof views} */ (format)](),
    ),
  );
}

/** @param {RecordProps} props */
function RecordDetail({ topic, record: listed, onProduced }) {
  const [record, setRecord] = useState(listed);
  const [error, setError] = useState(/** @type {import("../lib/api.js").ApiError | null} */ (null));
  const { partition, offset } = record;
  const isTruncated = [record.key, record.value, ...record.headers.map((header) => header.value)].some(
    (data) => data?.truncated,
  );
  const loadMore = () =>
    call("GET /topics/{topic}/records", {
      topic,
      partition,
      from: "offset",
      offset,
      limit: 1,
      truncateBytes: FULL_BYTES,
    }).then(
      (page) => setRecord(page.records.find((each) => each.offset === offset) ?? { ...record }),
      (thrown) => setError(toApiError(thrown)),
    );
  const facts = [
    ["Timestamp", isoTime(record.timestampMs)],
    ["Producer ID", record.producerId],
    ["Transaction", record.transaction],
  ];
  return div(
    "record-detail",
    div("record-payloads", h(Payload, { name: "Value", data: record.value })),
    div(
      "record-facts",
      h(Payload, { name: "Key", data: record.key }),
      record.headers.length > 0 &&
        div(
          null,
          strong(null, "Headers"),
          dl(
            "pairs",
            record.headers.flatMap((header) => [
              dt("mono", text(header.key)),
              dd("mono", header.value?.text ? text(header.value.text) : preview(header.value)),
            ]),
          ),
        ),
      dl(
        "pairs",
        facts.flatMap(([label, value]) => (value ? [dt(null, label), dd("mono", value)] : [])),
      ),
      div(
        "badges",
        action("Resend", () => openDialog(ResendDialog, { topic, record, onProduced }), {
          icon: "send",
          style: "small",
        }),
        action("Edit a copy", () => openDialog(ProduceDialog, { topic, record, onProduced }), {
          icon: "edit",
          style: "small",
          disabled: isTruncated,
        }),
        isTruncated &&
          record === listed &&
          action(`Load up to ${bytes(FULL_BYTES)}`, loadMore, { icon: "download", style: "small" }),
      ),
      errorNotice(error),
    ),
  );
}

/** @param {RecordProps} props */
export function RecordRow(props) {
  const [open, setOpen] = useState(false);
  const { record } = props;
  return li(
    `record ${record.transaction ?? ""}`,
    button(
      { type: "button", class: "record-line", "aria-expanded": open, onClick: () => setOpen(!open) },
      span("record-partition", span("visually-hidden", "Partition "), record.partition),
      span("record-offset", span("visually-hidden", "offset "), count(record.offset)),
      span("record-time", localTime(record.timestampMs)),
      span("record-key", preview(record.key)),
      span(
        "record-value",
        record.transaction === "aborted" && badge("Aborted", "critical"),
        record.transaction === "pending" && badge("Pending", "warning"),
        preview(record.value),
      ),
    ),
    open && h(RecordDetail, props),
  );
}

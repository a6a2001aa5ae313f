// One record: a line that expands to its key, value and headers.
import { h } from "preact";
import { useState } from "preact/hooks";
import { call, toApiError } from "../lib/api.js";
import { bdi, button, dd, div, dl, dt, li, pre, span, strong } from "../lib/dom.js";
import { bytes, count, isoTime, localTime } from "../lib/format.js";
import { bytesOf, hex, hexDump, isJson, jsonTokens, textOf } from "../lib/payload.js";
import { permitted } from "../lib/permissions.js";
import { FORMATS, hasSchema } from "../lib/record-commands.js";
import { segmented } from "../ui/fields.js";
import { openDialog } from "../ui/overlays.js";
import { action, badge, CopyButton, errorNotice, notice } from "../ui/parts.js";
import { escaped, muted, text } from "../ui/text.js";
import { ProduceDialog } from "./produce-dialog.js";
import { ResendDialog } from "./resend-dialog.js";

/** @typedef {object} RecordProps
 * @property {string} topic
 * @property {string} topicId
 * @property {Api.TopicRecord} record
 * @property {Pick<import("../lib/record-commands.js").Query, "keyFormat" | "valueFormat">} formats
 * @property {boolean} open
 * @property {() => void} onToggle
 * @property {() => void} onProduced
 */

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

/**
 * A detected format has a question mark.
 * @param {Api.DecodedData} decoded
 */
function formatBadge({ format, guessed }) {
  return span(
    { title: guessed ? "This format is a guess. You can select another one above the list." : undefined },
    badge(FORMATS[format] + (guessed ? "?" : ""), "info"),
  );
}

/** @param {string} content */
function previewText(content) {
  return content.length <= 4 * PREVIEW_CHARACTERS && isJson(content)
    ? colored(jsonTokens(content, false))
    : bdi(null, escaped(content.slice(0, PREVIEW_CHARACTERS)));
}

/** @param {Api.RecordData | null} data */
function preview(data) {
  if (data?.decoded && data.decoded.text !== "") {
    return [data.decoded.guessed && [formatBadge(data.decoded), " "], previewText(data.decoded.text)];
  }
  if (data === null || (data.sizeBytes === 0 && data.error === null)) {
    return span("absent", data === null ? "null" : "empty");
  }
  if (data.error !== null) {
    return [badge("Not decoded", "warning"), " ", data.text ? previewText(data.text) : escaped(data.error)];
  }
  return data.text === null
    ? [badge("Binary"), " ", hex(bytesOf(data).subarray(0, PREVIEW_BYTES))]
    : previewText(data.text);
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
  const { decoded } = data;
  if (decoded && decoded.format !== "json" && decoded.format !== "text") {
    formats.unshift(["decoded", "Decoded"]);
  }
  const initial = data.text === null && formats[0]?.[0] !== "decoded" ? "hex" : (formats[0]?.[0] ?? "text");
  const format = formats.some(([each]) => each === selected) ? selected : initial;
  const shown = format === "decoded" && decoded ? decoded : { text: content, truncated: data.truncated };
  const views = {
    decoded: () =>
      hasSchema(decoded?.format) && !shown.truncated
        ? colored(jsonTokens(shown.text, true))
        : escaped(shown.text, true),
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
      decoded && formatBadge(decoded),
      decoded && data.schemaId !== null && badge(`Schema ${data.schemaId}`),
      shown.truncated && badge("Truncated", "warning"),
      segmented(`Format of the ${name.toLowerCase()}`, { value: format, onValue: setSelected }, formats),
      h(CopyButton, {
        value: format === "hex" ? hex(bytesOf(data)) : shown.text,
        label: `Copy the ${name.toLowerCase()}`,
      }),
    ),
    data.error !== null && notice("warning", escaped(data.error)),
    pre(
      { class: format, dir: format === "text" ? "auto" : "ltr", tabIndex: 0 },
      views[/** @type {keyof typeof views} */ (format)](),
    ),
  );
}

/** @param {RecordProps} props */
function RecordDetail({ topic, topicId, record: listed, formats, onProduced }) {
  const [loaded, setRecord] = useState(/** @type {Api.TopicRecord | null} */ (null));
  const record = loaded ? { ...loaded, transaction: listed.transaction } : listed;
  const [error, setError] = useState(/** @type {import("../lib/api.js").ApiError | null} */ (null));
  const { partition, offset } = record;
  const isTruncated = [record.key, record.value, ...record.headers.map((header) => header.value)].some(
    (data) => data?.truncated || data?.decoded?.truncated,
  );
  const loadMore = () =>
    call("GET /topics/{topic}/records", {
      topic,
      partition,
      from: "offset",
      offset,
      limit: 1,
      ...formats,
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
        permitted(
          "POST /topics/{topic}/resend",
          { topic },
          action("Resend", () => openDialog(ResendDialog, { topic, topicId, record, onProduced }), {
            icon: "send",
            style: "small",
          }),
        ),
        permitted(
          "POST /topics/{topic}/records",
          { topic },
          action("Edit a copy", () => openDialog(ProduceDialog, { topic, topicId, record, onProduced }), {
            icon: "edit",
            style: "small",
            disabled: isTruncated,
          }),
        ),
        isTruncated &&
          loaded === null &&
          action(`Load up to ${bytes(FULL_BYTES)}`, loadMore, { icon: "download", style: "small" }),
      ),
      errorNotice(error),
    ),
  );
}

/** @param {RecordProps} props */
export function RecordRow(props) {
  const { record, open, onToggle } = props;
  return li(
    `record ${record.transaction ?? ""}`,
    button(
      { type: "button", class: "record-line", "aria-expanded": open, onClick: onToggle },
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

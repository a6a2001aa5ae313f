import { Fragment, h } from "preact";
import { useState } from "preact/hooks";
import { a, button, div, form, input, p, span, ul } from "../lib/dom.js";
import { bytes, compact, count, isoTime, localTime, plural } from "../lib/format.js";
import { useApi, useDebounced, useFields } from "../lib/hooks.js";
import { useRecordReader } from "../lib/record-reader.js";
import { href } from "../lib/router.js";
import { moldau } from "../lib/shell.js";
import { filterSelect, optionalNumber, searchBox, segmented } from "../ui/fields.js";
import { openDialog } from "../ui/overlays.js";
import { action, commandLine, emptyState, errorNotice, notice, PageHeader, placeholder } from "../ui/parts.js";
import { serverList } from "../ui/table.js";
import { escaped, text } from "../ui/text.js";
import { ExportDialog, ProduceDialog } from "./record-dialogs.js";
import { RecordRow } from "./record-row.js";

/** @typedef {Api.Routes["GET /topics/{topic}/export"]["request"]} Query */

/** @type {import("../ui/fields.js").Choices} */
const STARTS = [
  ["newest", "Newest"],
  ["oldest", "Oldest"],
  ["offset", "Offset"],
  ["time", "Time"],
  ["live", "Live"],
];

/** @type {import("../ui/fields.js").Choices} */
const SCOPES = [
  ["all", "Everywhere"],
  ["key", "In keys"],
  ["value", "In values"],
  ["headers", "In headers"],
];

const HOUR_MS = 3_600_000;

/**
 * @param {Query} query
 * @param {boolean} live
 */
function consumeCommand({ topic, partition, from, offset, timestampMs }, live) {
  const starts = { newest: "-50", oldest: "beginning", offset, time: `@${isoTime(timestampMs ?? 0)}` };
  return moldau("consume", [topic], {
    "-p": partition,
    "-o": live ? "end" : starts[from ?? "newest"],
    "-e": !live,
    "--format": "json",
  });
}

/**
 * @param {ReturnType<typeof useRecordReader>} reader
 * @param {boolean} live
 * @param {boolean} isSearch
 */
function progress(reader, live, isSearch) {
  const scanned = isSearch
    ? ` · searched ${plural(reader.scannedRecords, "record")}, ${bytes(reader.scannedBytes)}`
    : "";
  const status = span(
    null,
    plural(reader.records.length, "record") + scanned + (reader.atEnd && !live && !reader.running ? " · no more" : ""),
  );
  if (reader.running) {
    return [
      live && span("live-dot"),
      status,
      (live || isSearch) && action(live ? "Pause" : "Stop", reader.stop, { icon: "pause", style: "small" }),
    ];
  }
  const more = isSearch ? "Continue the search" : "Load more";
  return [
    status,
    (live || !reader.atEnd) &&
      action(live ? "Resume" : more, reader.resume, { icon: live ? "play" : "down", style: "small" }),
  ];
}

/** @param {{topic: Api.TopicSummary}} props */
export function RecordBrowser({ topic }) {
  const [fields, bind] = useFields({
    start: "newest",
    partition: "",
    offset: "0",
    time: localTime(Date.now() - HOUR_MS)
      .slice(0, 19)
      .replace(" ", "T"),
    search: "",
    scope: "all",
  });
  const [revision, setRevision] = useState(0);
  const search = useDebounced(fields.search, 400);
  const offset = useDebounced(fields.offset, 400);
  const live = fields.start === "live";
  const from = /** @type {NonNullable<Query["from"]>} */ (live ? "newest" : fields.start);
  /** @type {Query} */
  const query = {
    topic: topic.name,
    partition: optionalNumber(fields.partition),
    from,
    offset: from === "offset" ? offset.replaceAll(/[,\s]/g, "") || "0" : null,
    timestampMs: from === "time" ? Date.parse(fields.time) || 0 : null,
    search: search || null,
    searchIn: search ? /** @type {NonNullable<Query["searchIn"]>} */ (fields.scope) : null,
  };
  const reader = useRecordReader(query, live, revision);
  const reload = () => setRevision((old) => old + 1);
  const onProduced = () => !live && reload();
  /** @param {"offset" | "time"} name */
  const position = (name) => ({
    value: fields[name],
    onInput: (/** @type {Event} */ event) =>
      bind(name).onValue(/** @type {HTMLInputElement} */ (event.currentTarget).value),
  });
  /** @param {Event} event */
  const onSubmit = (event) => {
    event.preventDefault();
    reload();
  };

  const offsetCharacters = reader.records.reduce((most, record) => Math.max(most, count(record.offset).length), 0);
  const partitions = Array.from(
    { length: topic.partitions },
    (_, i) => /** @type {const} */ ([String(i), `Partition ${i}`]),
  );
  const nothing = search
    ? emptyState("No record matches the search")
    : emptyState(
        live ? "Waiting for records" : "No records here",
        p(null, "Produce a record, or select another position."),
      );
  return div(
    { class: "card list", "aria-busy": reader.running && !live, style: { "--offset-characters": offsetCharacters } },
    form(
      { class: "toolbar", onSubmit },
      segmented("Start at", bind("start"), STARTS),
      from === "offset" &&
        input({
          type: "text",
          class: "short",
          inputMode: "numeric",
          "aria-label": "Start offset",
          ...position("offset"),
        }),
      from === "time" && input({ type: "datetime-local", step: 1, "aria-label": "Start time", ...position("time") }),
      filterSelect("Partition", bind("partition"), [["", "All partitions"], ...partitions]),
      searchBox("Search records", bind("search")),
      fields.search && filterSelect("Search in", bind("scope"), SCOPES),
      div(
        "actions",
        button({ type: "submit", class: "button" }, "Refresh"),
        action("Export", () => openDialog(ExportDialog, { query, command: consumeCommand(query, false) }), {
          icon: "download",
        }),
        action("Produce", () => openDialog(ProduceDialog, { topic: topic.name, onProduced }), {
          icon: "send",
          style: "primary",
        }),
      ),
    ),
    errorNotice(reader.error),
    reader.notices.length > 0 &&
      notice(
        "warning",
        reader.notices.map((each) => p(null, escaped(each))),
      ),
    live && div("progress", progress(reader, live, search !== "")),
    reader.records.length > 0
      ? [
          div(
            { class: "record-columns", "aria-hidden": "true" },
            ["Partition", "Offset", "Time", "Key", "Value"].map((label) => span(null, label)),
          ),
          ul(
            { class: "records", "aria-label": "Records" },
            reader.records.map((record) =>
              h(RecordRow, { key: `${record.partition}@${record.offset}`, topic: topic.name, record, onProduced }),
            ),
          ),
        ]
      : !reader.error && (reader.running && !live ? placeholder() : nothing),
    !live && div("progress", progress(reader, live, search !== "")),
    commandLine(consumeCommand(query, live)),
  );
}

function topicChoice() {
  return serverList("GET /topics", {
    name: "topics",
    request: {},
    order: { sort: "sizeBytes", descending: true },
    columns: [
      {
        label: "Topic",
        sort: "name",
        style: "wide",
        cell: ({ name }) => a({ class: "name", href: href("records", name) }, text(name)),
      },
      { label: "Partitions", sort: "partitions", style: "number optional", cell: (topic) => count(topic.partitions) },
      {
        label: "Records/s",
        sort: "recordsInPerSecond",
        style: "number",
        cell: (topic) => compact(topic.recordsInPerSecond),
      },
      { label: "Size", sort: "sizeBytes", style: "number", cell: (topic) => bytes(topic.sizeBytes) },
    ],
    empty: emptyState("No topics yet"),
  });
}

/** @param {{topic: string}} props the topic is empty until the user selects one */
export function RecordsScreen({ topic }) {
  const { data, error } = useApi("GET /topics/{topic}", topic ? { topic } : null);
  if (!topic) {
    return h(
      Fragment,
      null,
      h(PageHeader, { title: "Records", detail: "Select a topic. Browsing joins no group and commits no offsets." }),
      topicChoice(),
    );
  }
  return h(
    Fragment,
    null,
    h(
      PageHeader,
      { title: topic, parent: ["Records", href("records")] },
      a({ class: "button", href: href("topics", topic) }, "Topic details"),
    ),
    errorNotice(error),
    data ? h(RecordBrowser, { topic: data }) : !error && placeholder(),
  );
}

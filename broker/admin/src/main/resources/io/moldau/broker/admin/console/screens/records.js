import { Fragment, h } from "preact";
import { useEffect, useState } from "preact/hooks";
import { call } from "../lib/api.js";
import { a, button, div, form, input, p, span, ul } from "../lib/dom.js";
import { bytes, compact, count, isoTime, localTime, plural } from "../lib/format.js";
import { useApi, useDebounced, useFields } from "../lib/hooks.js";
import { permitted, usePermissions } from "../lib/permissions.js";
import { useCurrentRecords } from "../lib/record-checks.js";
import { consumeCommand, FORMATS } from "../lib/record-commands.js";
import { idOf, useRecordReader } from "../lib/record-reader.js";
import { currentParameters, href, replaceParameters, useNavigationCount } from "../lib/router.js";
import { checkbox, filterSelect, optionalNumber, searchBox, segmented } from "../ui/fields.js";
import { openDialog } from "../ui/overlays.js";
import { action, commandLine, emptyState, errorNotice, notice, PageHeader, placeholder } from "../ui/parts.js";
import { serverList } from "../ui/table.js";
import { escaped, text } from "../ui/text.js";
import { ExportDialog } from "./export-dialog.js";
import { topicError } from "./missing-topic.js";
import { ProduceDialog } from "./produce-dialog.js";
import { RecordRow } from "./record-row.js";

/** @typedef {import("../lib/record-commands.js").Query} Query */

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

const DEFAULTS = {
  start: "newest",
  partition: "",
  offset: "0",
  time: "",
  search: "",
  scope: "all",
  filter: "",
  undecodable: "",
  keyFormat: "auto",
  valueFormat: "auto",
  open: "",
};

/** @param {number} ms */
function timeField(ms) {
  return localTime(ms).slice(0, 19).replace(" ", "T");
}

/** The location has the time in UTC, so that a link means the same in every zone. */
function fieldsOfLocation() {
  const parameters = currentParameters();
  const timeMs = Date.parse(parameters.time ?? "");
  const time = timeField(Number.isNaN(timeMs) ? Date.now() - HOUR_MS : timeMs);
  return /** @type {typeof DEFAULTS} */ ({ ...DEFAULTS, ...parameters, time });
}

function screenOfLocation() {
  return location.hash.replace(/\?.*/, "");
}

/** @param {typeof DEFAULTS} fields */
function storeInLocation(fields) {
  const all = { ...fields, time: fields.start === "time" ? isoTime(Date.parse(fields.time) || 0) : "" };
  const names = /** @type {(keyof typeof DEFAULTS)[]} */ (Object.keys(DEFAULTS));
  replaceParameters(Object.fromEntries(names.map((name) => [name, all[name] === DEFAULTS[name] ? "" : all[name]])));
}

/**
 * @param {string} topic
 * @param {typeof DEFAULTS} fields
 * @returns {Query}
 */
function queryOf(topic, fields) {
  const from = /** @type {NonNullable<Query["from"]>} */ (fields.start === "live" ? "newest" : fields.start);
  /** @param {string} format */
  const selected = (format) => (format === "auto" ? null : /** @type {Api.DecodedData["format"]} */ (format));
  return {
    topic,
    partition: optionalNumber(fields.partition),
    from,
    offset: from === "offset" ? fields.offset.replaceAll(/[,\s]/g, "") || "0" : null,
    timestampMs: from === "time" ? Date.parse(fields.time) || 0 : null,
    search: fields.search || null,
    searchIn: fields.search ? /** @type {NonNullable<Query["searchIn"]>} */ (fields.scope) : null,
    filter: fields.filter.trim() || null,
    ...(fields.undecodable ? { undecodable: true } : {}),
    keyFormat: selected(fields.keyFormat),
    valueFormat: selected(fields.valueFormat),
  };
}

/**
 * Says that there is no record only if all of them have been examined.
 * @param {ReturnType<typeof useRecordReader>} reader
 * @param {boolean} live
 * @param {boolean} isSearch
 */
function withoutRecords({ records, running, atEnd, notices, unmatched }, live, isSearch) {
  if (records.length > 0) {
    return emptyState("The listed records have been deleted");
  }
  if (live) {
    return emptyState(running ? `Waiting for ${isSearch ? "matching " : ""}records` : "Paused");
  }
  if (!atEnd) {
    return isSearch
      ? emptyState("The search stopped before the end", p(null, "The remaining records may match."))
      : emptyState("No records have been read yet");
  }
  if (notices.length > 0 || unmatched.undecided > 0) {
    return emptyState(
      `Some records could not be ${isSearch ? "searched" : "read"}`,
      p(null, isSearch ? "The others do not match." : "There are no others."),
    );
  }
  return isSearch
    ? emptyState("No record matches the search")
    : emptyState("No records here", p(null, "Produce a record, or select another position."));
}

/**
 * @param {ReturnType<typeof useRecordReader>} reader
 * @param {number} deleted
 */
function warnings({ notices, unmatched, hasSkipped, records }, deleted) {
  const messages = [
    deleted > 0 && `This list no longer has ${plural(deleted, "record")} that the topic has deleted.`,
    ...notices,
    unmatched.undecided > 0 &&
      `${plural(unmatched.undecided, "record")} could not be compared. ${unmatched.undecidedReason}`,
    unmatched.withoutField > 0 &&
      records.length === 0 &&
      `A field that the filter reads is missing or null in ${plural(unmatched.withoutField, "record")}: ${unmatched.missingField}`,
    hasSkipped && "The topic is faster than this page, which has skipped records.",
  ].filter((message) => typeof message === "string");
  return (
    messages.length > 0 &&
    notice(
      "warning",
      messages.map((message) => p(null, escaped(message))),
    )
  );
}

/**
 * Loads the record that a link names, which need not be on the first page.
 * @param {Query} query
 * @param {string} id
 */
function useLinkedRecord({ topic, keyFormat = null, valueFormat = null }, id) {
  const [record, setRecord] = useState(/** @type {Api.TopicRecord | null | undefined} */ (undefined));
  const [partition, offset] = /^(\d+)@(\d+)$/.exec(id)?.slice(1) ?? [];
  useEffect(() => {
    if (offset !== undefined) {
      const request = { topic, partition: Number(partition), offset, limit: 1, keyFormat, valueFormat };
      call("GET /topics/{topic}/records", { ...request, from: "offset" }).then(
        (page) => setRecord(page.records.find((each) => idOf(each) === id) ?? null),
        () => setRecord(null),
      );
    }
  }, [keyFormat, valueFormat]);
  return record;
}

/**
 * @param {ReturnType<typeof useRecordReader>} reader
 * @param {boolean} live
 * @param {boolean} isSearch
 * @param {number} listed
 */
function progress(reader, live, isSearch, listed) {
  const scanned = isSearch
    ? ` · searched ${plural(reader.scannedRecords, "record")}, ${bytes(reader.scannedBytes)}`
    : "";
  const status = span(
    null,
    plural(listed, "record") + scanned + (reader.atEnd && !live && !reader.running ? " · no more" : ""),
    !live && reader.readAtMs !== null && ` · read at ${localTime(reader.readAtMs).slice(11, 19)}`,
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
  return h(RecordList, { topic, key: `${topic.id} ${useNavigationCount()}` });
}

/** @param {{topic: Api.TopicSummary}} props */
function RecordList({ topic }) {
  const [initial] = useState(fieldsOfLocation);
  const [fields, bind] = useFields(initial);
  const [filter, setFilter] = useState(initial.filter);
  const [revision, setRevision] = useState(0);
  const search = useDebounced(fields.search, 400);
  const offset = useDebounced(fields.offset, 400);
  const live = fields.start === "live";
  const stored = { ...fields, search, offset, filter };
  const query = queryOf(topic.name, stored);
  const formats = { keyFormat: query.keyFormat ?? null, valueFormat: query.valueFormat ?? null };
  const { from } = query;
  const isSearch = Boolean(query.search || query.filter || query.undecodable);
  const [screen] = useState(screenOfLocation);
  useEffect(() => {
    // A delayed search must not be stored in the location to which the user has just gone.
    if (screenOfLocation() === screen) {
      storeInLocation(stored);
    }
  }, [JSON.stringify(stored)]);
  const reader = useRecordReader(query, live, revision);
  const reload = () => setRevision((old) => old + 1);
  const onProduced = () => !live && reload();
  const loaded = useLinkedRecord(query, initial.open);
  const current = useCurrentRecords(topic, loaded ? [loaded, ...reader.records] : reader.records);
  const linked = loaded && current(loaded);
  const records = reader.records.flatMap((record) => current(record) ?? []);
  const isLinkedOpen = fields.open !== "" && fields.open === initial.open;
  const isListed = records.some((record) => idOf(record) === fields.open);
  /** @param {Api.TopicRecord} record */
  const row = (record) => {
    const open = idOf(record) === fields.open;
    const onToggle = () => bind("open").onValue(open ? "" : idOf(record));
    const key = `${idOf(record)} ${JSON.stringify(formats)} ${revision}`;
    return h(RecordRow, { key, topic: topic.name, topicId: topic.id, record, formats, open, onToggle, onProduced });
  };
  /**
   * @param {"keyFormat" | "valueFormat"} name
   * @param {string} label
   */
  const formatSelect = (name, label) =>
    filterSelect(
      `${label} format`,
      bind(name),
      Object.entries(FORMATS).map(([format, title]) => [format, `${label}: ${title}`]),
    );
  /** @param {"offset" | "time" | "filter"} name */
  const position = (name) => ({
    value: fields[name],
    onInput: (/** @type {Event} */ event) =>
      bind(name).onValue(/** @type {HTMLInputElement} */ (event.currentTarget).value),
  });
  /** @param {Event} event */
  const onSubmit = (event) => {
    event.preventDefault();
    setFilter(fields.filter);
    reload();
  };

  const offsetCharacters = reader.records.reduce((most, record) => Math.max(most, count(record.offset).length), 0);
  const partitions = Array.from(
    { length: topic.partitions },
    (_, i) => /** @type {const} */ ([String(i), `Partition ${i}`]),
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
        // The list follows the text fields after a delay, and the export must not.
        action("Export", () => openDialog(ExportDialog, { query: queryOf(topic.name, fields) }), {
          icon: "download",
        }),
        permitted(
          "POST /topics/{topic}/records",
          { topic: topic.name },
          action("Produce", () => openDialog(ProduceDialog, { topic: topic.name, topicId: topic.id, onProduced }), {
            icon: "send",
            style: "primary",
          }),
        ),
      ),
      div(
        "toolbar-row",
        input({
          type: "text",
          class: "mono",
          dir: "ltr",
          spellcheck: false,
          autocapitalize: "off",
          "aria-label": "Filter expression",
          placeholder: 'Filter, such as value.total > 100 && headers.source == "web"',
          onChange: () => setFilter(fields.filter),
          ...position("filter"),
        }),
        checkbox("Does not decode", fields.undecodable !== "", (checked) =>
          bind("undecodable").onValue(checked ? "true" : ""),
        ),
        formatSelect("keyFormat", "Key"),
        formatSelect("valueFormat", "Value"),
      ),
    ),
    errorNotice(reader.error),
    warnings(reader, reader.records.length - records.length),
    isLinkedOpen &&
      linked === null &&
      !isListed &&
      notice("warning", `The linked record ${fields.open} cannot be read. It may have been deleted.`),
    isLinkedOpen && linked && !isListed && ul({ class: "records", "aria-label": "Linked record" }, row(linked)),
    live && div("progress", progress(reader, live, isSearch, records.length)),
    records.length > 0
      ? [
          div(
            { class: "record-columns", "aria-hidden": "true" },
            ["Partition", "Offset", "Time", "Key", "Value"].map((label) => span(null, label)),
          ),
          ul({ class: "records", "aria-label": "Records" }, records.map(row)),
        ]
      : !reader.error && (reader.running && !live ? placeholder() : withoutRecords(reader, live, isSearch)),
    !live && div("progress", progress(reader, live, isSearch, records.length)),
    commandLine(
      consumeCommand(query, {
        live,
        uncommitted: records.some(({ transaction }) => transaction === "aborted" || transaction === "pending"),
      }),
    ),
  );
}

/** @param {{name: string}} props */
function TopicChoice({ name }) {
  return usePermissions({ topic: name })("GET /topics/{topic}/records")
    ? a({ class: "name", href: href("records", name) }, text(name))
    : span("name", text(name));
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
        cell: ({ name }) => h(TopicChoice, { name }),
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
    topicError(topic, error),
    data?.name === topic ? h(RecordBrowser, { topic: data }) : !error && placeholder(),
  );
}

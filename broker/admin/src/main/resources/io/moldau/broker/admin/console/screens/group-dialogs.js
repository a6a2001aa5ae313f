import { h } from "preact";
import { call } from "../lib/api.js";
import { div, p, strong } from "../lib/dom.js";
import { count, isoTime, localTime, plural } from "../lib/format.js";
import { useApi, useDebounced, useFields } from "../lib/hooks.js";
import { navigate } from "../lib/router.js";
import { moldau } from "../lib/shell.js";
import { selectField, textField } from "../ui/fields.js";
import { ActionDialog, toast } from "../ui/overlays.js";
import { errorNotice, notice, placeholder } from "../ui/parts.js";
import { dataTable } from "../ui/table.js";
import { muted, text } from "../ui/text.js";

/** @typedef {Api.Routes["POST /groups/{group}/offset-reset"]["request"]} ResetRequest */

const PREVIEW_ROWS = 200;
const PREVIEW_REFRESH_MS = 30_000;
const HOUR_MS = 3_600_000;

/** @type {import("../ui/fields.js").Choices} */
const TARGETS = [
  ["earliest", "The earliest offset"],
  ["latest", "The latest offset"],
  ["time", "The first record at a time"],
  ["history", "The group's offsets at a time"],
  ["offset", "An offset"],
  ["shift", "A distance from the current offset"],
];

/** @param {Api.OffsetChange} change */
function distance({ before, after }) {
  return before === null ? 0n : BigInt(after) - BigInt(before);
}

/** @type {import("../ui/table.js").Column<Api.OffsetChange>[]} */
const PREVIEW_COLUMNS = [
  { label: "Partition", cell: (change) => [text(change.topic), muted(` ${change.partition}`)] },
  { label: "Current", style: "number", cell: (change) => count(change.before) },
  { label: "New", style: "number", cell: (change) => strong(null, count(change.after)) },
  {
    label: "Change",
    style: "number optional",
    cell: (change) => (distance(change) > 0n ? "+" : "") + count(distance(change)),
  },
  {
    label: "New lag",
    style: "number optional",
    cell: (change) => count(BigInt(change.endOffset) - BigInt(change.after)),
  },
];

/** @param {Api.OffsetChange[]} changes */
function preview(changes) {
  const distances = changes.map(distance);
  const again = distances.reduce((total, each) => (each < 0n ? total - each : total), 0n);
  const skipped = distances.reduce((total, each) => (each > 0n ? total + each : total), 0n);
  return [
    p(
      null,
      `Preview of ${plural(changes.length, "partition")}: the group reads `,
      strong(null, count(again)),
      " offsets again and skips ",
      strong(null, count(skipped)),
      ".",
    ),
    div("card list preview", dataTable("Preview", PREVIEW_COLUMNS, changes.slice(0, PREVIEW_ROWS))),
  ];
}

/** @param {ResetRequest} request */
function resetCommand({ group, to, offset, timestampMs, topic, partitions }) {
  const time = isoTime(timestampMs ?? 0);
  const targets = {
    earliest: to,
    latest: to,
    offset,
    shift: offset?.startsWith("-") ? offset : `+${offset}`,
    time: `@${time}`,
    history: `history@${time}`,
  };
  const selection = topic && topic + (partitions?.length ? `:${partitions.join(",")}` : "");
  return moldau("groups reset-offsets", [group], { "--topic": selection, "--to": targets[to], "--execute": true });
}

/** @param {Api.GroupDetail} group */
function membersNotice({ members }) {
  return (
    members.length > 0 &&
    notice("warning", `The group has ${plural(members.length, "member")}. Stop all members first.`)
  );
}

/** @param {{group: Api.GroupDetail, historyMs?: number}} props */
export function ResetOffsetsDialog({ group, historyMs }) {
  const initialTime = localTime(historyMs ?? Date.now() - HOUR_MS)
    .slice(0, 19)
    .replace(" ", "T");
  const [fields, bind] = useFields({
    to: historyMs ? "history" : "earliest",
    number: "0",
    time: initialTime,
    topic: "",
    partitions: "",
  });
  const to = /** @type {ResetRequest["to"]} */ (fields.to);
  const byNumber = to === "offset" || to === "shift";
  const byTime = to === "time" || to === "history";
  // The field has no milliseconds.
  const timestampMs = historyMs && fields.time === initialTime ? historyMs : Date.parse(fields.time) || 0;
  /** @type {ResetRequest} */
  const request = {
    group: group.summary.id,
    to,
    offset: byNumber ? fields.number.replaceAll(/[+,\s]/g, "") : null,
    timestampMs: byTime ? timestampMs : null,
    topic: fields.topic || null,
    partitions: fields.topic ? (fields.partitions.match(/\d+/g) ?? []).map(Number) : [],
  };
  const settled = useDebounced(JSON.stringify(request), 250);
  const { data, error, loading } = useApi(
    "POST /groups/{group}/offset-reset",
    {
      ...JSON.parse(settled),
      execute: false,
    },
    PREVIEW_REFRESH_MS,
  );
  const run = async () => {
    const { changes } = await call("POST /groups/{group}/offset-reset", { ...request, execute: true });
    toast(`Reset the offsets of ${plural(changes.length, "partition")}.`);
  };
  const isPreviewed = settled === JSON.stringify(request) && !loading && !error && Boolean(data?.changes.length);
  return h(
    ActionDialog,
    {
      title: "Reset offsets",
      submit: "Reset",
      wide: true,
      disabled: !isPreviewed,
      command: resetCommand(request),
      run,
    },
    membersNotice(group),
    div(
      "field-row",
      selectField(
        "Reset to",
        bind("to"),
        TARGETS.filter(([key]) => key !== "history" || group.summary.type !== "share"),
      ),
      byNumber && textField(to === "offset" ? "Offset" : "Distance", bind("number"), { required: true }),
      byTime && textField("Local time", bind("time"), { type: "datetime-local", required: true }),
    ),
    div(
      "field-row",
      textField("Topic", bind("topic"), { placeholder: "All of the group's topics" }),
      textField("Partitions", bind("partitions"), { placeholder: "All", disabled: !fields.topic }),
    ),
    errorNotice(error),
    data ? preview(data.changes) : !error && placeholder(),
  );
}

/** @param {{group: Api.GroupDetail}} props */
export function DeleteGroupDialog({ group }) {
  const { id } = group.summary;
  const run = async () => {
    await call("DELETE /groups/{group}", { group: id });
    toast(`Deleted ${id}.`);
    navigate("groups");
  };
  return h(
    ActionDialog,
    { title: "Delete the group", submit: "Delete", confirm: id, command: moldau("groups delete", [id]), run },
    p(
      null,
      "This deletes ",
      strong(null, text(id)),
      " and its offsets. A consumer that joins it later starts at its reset position.",
    ),
    membersNotice(group),
  );
}

import { h } from "preact";
import { useState } from "preact/hooks";
import { call } from "../lib/api.js";
import { div, p, strong } from "../lib/dom.js";
import { count, isoTime, plural } from "../lib/format.js";
import { useFields, usePreview } from "../lib/hooks.js";
import { navigate } from "../lib/router.js";
import { moldau } from "../lib/shell.js";
import { anHourAgo } from "../lib/time.js";
import { OFFSET, selectField, textField } from "../ui/fields.js";
import { ActionDialog, toast } from "../ui/overlays.js";
import { errorNotice, notice, placeholder } from "../ui/parts.js";
import { previewTable } from "../ui/table.js";
import { muted, text } from "../ui/text.js";
import { useTimeField } from "../ui/time-field.js";

/** @typedef {Api.Routes["POST /groups/{group}/offset-reset"]["request"]} ResetRequest */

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
    previewTable(PREVIEW_COLUMNS, changes),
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

/** @param {{group: Api.GroupDetail, historyMs?: number, initial?: {topic: string, partition: number, offset: string}}} props */
export function ResetOffsetsDialog({ group, historyMs, initial }) {
  const [initialMs] = useState(historyMs ?? anHourAgo());
  const [timestampMs, timeControls] = useTimeField(initialMs);
  const [fields, bind] = useFields({
    to: (initial && "offset") ?? (historyMs ? "history" : "earliest"),
    number: initial?.offset ?? "0",
    topic: initial?.topic ?? "",
    partitions: String(initial?.partition ?? ""),
  });
  const to = /** @type {ResetRequest["to"]} */ (fields.to);
  const byNumber = to === "offset" || to === "shift";
  const byTime = to === "time" || to === "history";
  /** @type {ResetRequest} */
  const request = {
    group: group.summary.id,
    to,
    offset: byNumber ? fields.number.replaceAll(/[+,\s]/g, "") : null,
    timestampMs: byTime ? timestampMs : null,
    topic: fields.topic || null,
    partitions: fields.topic ? (fields.partitions.match(/\d+/g) ?? []).map(Number) : [],
  };
  const problem =
    (to === "offset" && !OFFSET.test(fields.number) && "Enter the offset as a whole number without a sign.") ||
    (to === "shift" &&
      !OFFSET.test(fields.number.replace(/^\s*[+-]/, "")) &&
      "Enter the distance as a whole number, such as -100.") ||
    (byTime && timestampMs === null && "Enter a valid time.") ||
    (fields.topic !== "" && !/^[\d\s,]*$/.test(fields.partitions) && "Enter the partitions as a list, such as 0,1,2.");
  const { data, error, loading } = usePreview("POST /groups/{group}/offset-reset", problem ? null : request);
  const run = async () => {
    const { changes } = await call("POST /groups/{group}/offset-reset", {
      ...request,
      execute: true,
      previewed: data?.changes ?? [],
    });
    toast(`Reset the offsets of ${plural(changes.length, "partition")}.`);
  };
  return h(
    ActionDialog,
    {
      title: "Reset offsets",
      submit: "Reset",
      wide: true,
      disabled: loading || error !== null || !data?.changes.length,
      command: problem ? null : resetCommand(request),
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
    ),
    byTime && timeControls,
    div(
      "field-row",
      textField("Topic", bind("topic"), { placeholder: "All of the group's topics" }),
      textField("Partitions", bind("partitions"), { placeholder: "All", disabled: !fields.topic }),
    ),
    problem ? notice("warning", problem) : (errorNotice(error) ?? (data ? preview(data.changes) : placeholder())),
  );
}

/** @param {{group: Api.GroupDetail}} props */
export function DeleteGroupDialog({ group }) {
  const { id } = group.summary;
  const run = async () => {
    await call("DELETE /groups/{group}", { group: id, offsetsDigest: group.offsetsDigest });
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

import { h } from "preact";
import { useState } from "preact/hooks";
import { call } from "../lib/api.js";
import { div, p, strong } from "../lib/dom.js";
import { count, isoTime, plural } from "../lib/format.js";
import { useFields, usePreview } from "../lib/hooks.js";
import { moldau } from "../lib/shell.js";
import { anHourAgo } from "../lib/time.js";
import { OFFSET, optionalNumber, selectField, textField } from "../ui/fields.js";
import { ActionDialog, toast } from "../ui/overlays.js";
import { errorNotice, notice, placeholder } from "../ui/parts.js";
import { previewTable } from "../ui/table.js";
import { useTimeField } from "../ui/time-field.js";

/** @typedef {Api.Routes["POST /topics/{topic}/trim"]["request"]} TrimRequest */

/** @type {import("../ui/fields.js").Choices} */
const TARGETS = [
  ["time", "The records before a time"],
  ["offset", "The records before an offset"],
  ["end", "All records"],
];

/** @param {Api.PartitionTrim[]} partitions */
function deleted(partitions) {
  return partitions.reduce((total, each) => total + BigInt(each.newStartOffset) - BigInt(each.startOffset), 0n);
}

/** @type {import("../ui/table.js").Column<Api.PartitionTrim>[]} */
const PREVIEW_COLUMNS = [
  { label: "Partition", cell: (each) => each.partition },
  { label: "Start offset", style: "number optional", cell: (each) => count(each.startOffset) },
  { label: "New start offset", style: "number", cell: (each) => strong(null, count(each.newStartOffset)) },
  { label: "Deleted", style: "number", cell: (each) => count(deleted([each])) },
  {
    label: "Kept",
    style: "number optional",
    cell: (each) => count(BigInt(each.endOffset) - BigInt(each.newStartOffset)),
  },
];

/** @param {Api.Trim} trim */
function preview({ partitions }) {
  return [
    p(
      null,
      `Preview of ${plural(partitions.length, "partition")}. Offsets to delete: `,
      strong(null, count(deleted(partitions))),
      ".",
    ),
    previewTable(PREVIEW_COLUMNS, partitions),
  ];
}

/** @param {TrimRequest} request */
function trimCommand({ topic, before, offset, timestampMs, partition }) {
  return before === "end"
    ? moldau("topics empty", [topic], { "--partition": partition, "--execute": true })
    : moldau("topics trim", [topic], {
        "--before": before === "offset" ? offset : `@${isoTime(timestampMs ?? 0)}`,
        "--partition": partition,
        "--execute": true,
      });
}

/** @param {{topic: Api.TopicSummary}} props */
export function TrimDialog({ topic }) {
  const [initialMs] = useState(anHourAgo);
  const [timestampMs, timeControls] = useTimeField(initialMs);
  const [fields, bind] = useFields({ before: "time", offset: "", partition: "" });
  const before = /** @type {TrimRequest["before"]} */ (fields.before);
  /** @type {TrimRequest} */
  const request = {
    topic: topic.name,
    topicId: topic.id,
    before,
    offset: before === "offset" ? fields.offset.replaceAll(/[,\s]/g, "") : null,
    timestampMs: before === "time" ? timestampMs : null,
    partition: optionalNumber(fields.partition),
  };
  const problem =
    (before === "offset" && !OFFSET.test(fields.offset) && "Enter the first offset to keep.") ||
    (before === "time" && timestampMs === null && "Enter a valid time.");
  const { data, error, loading } = usePreview("POST /topics/{topic}/trim", problem ? null : request);
  const run = async () => {
    const { partitions } = await call("POST /topics/{topic}/trim", {
      ...request,
      execute: true,
      previewed: data?.partitions ?? [],
    });
    toast(`Deleted ${plural(Number(deleted(partitions)), "offset")} of ${topic.name}.`);
  };
  return h(
    ActionDialog,
    {
      title: "Delete records",
      submit: "Delete",
      wide: true,
      confirm: topic.name,
      disabled: loading || error !== null || deleted(data?.partitions ?? []) === 0n,
      command: problem ? null : trimCommand(request),
      run,
    },
    div(
      "field-row",
      selectField("Records", bind("before"), TARGETS),
      before === "offset" && textField("Offset", bind("offset"), { required: true }),
      textField("Partition", bind("partition"), { type: "number", min: 0, placeholder: "All" }),
    ),
    before === "time" && timeControls,
    problem ? notice("info", problem) : (errorNotice(error) ?? (data ? preview(data) : placeholder())),
    notice(
      "critical",
      "This cannot be undone, and the records do not go to the trash. ",
      before === "end" && "Records that arrive after this preview are kept.",
    ),
  );
}

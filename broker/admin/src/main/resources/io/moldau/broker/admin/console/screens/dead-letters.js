// The dead letters of a share group, and their redrive.
import { h } from "preact";
import { useEffect, useRef, useState } from "preact/hooks";
import { call } from "../lib/api.js";
import { div, p, span, strong } from "../lib/dom.js";
import { count, plural } from "../lib/format.js";
import { useApi } from "../lib/hooks.js";
import { permitted } from "../lib/permissions.js";
import { moldau } from "../lib/shell.js";
import { checkbox } from "../ui/fields.js";
import { ActionDialog, openDialog, toast } from "../ui/overlays.js";
import {
  action,
  badge,
  commandLine,
  emptyState,
  errorNotice,
  iconAction,
  meter,
  notice,
  placeholder,
} from "../ui/parts.js";
import { dataTable } from "../ui/table.js";
import { ago, muted, text, topicLink } from "../ui/text.js";
import { ResendDialog } from "./resend-dialog.js";

/** @param {{sent: number, unavailable: number, unverified: number}} totals */
function outcome({ sent, unavailable, unverified }) {
  const skipped = unavailable > 0 ? `, and skipped ${plural(unavailable, "unavailable record")}` : "";
  const warning = ` ${plural(unverified, "dead letter")} had no topic id. If a topic was recreated, its new records were sent.`;
  return `Sent ${plural(sent, "record")}${skipped}.${unverified > 0 ? warning : ""}`;
}

/** @param {{group: string, topic: string, list: Api.DeadLetterList}} props */
function RedriveDialog({ group, topic, list: { topicId, pendingOffsets, endOffsets } }) {
  const [progress, setProgress] = useState(/** @type {Api.RedriveStep | null} */ (null));
  const isOpen = useRef(true);
  useEffect(
    () => () => {
      isOpen.current = false;
    },
    [],
  );
  const run = async () => {
    let totals = {
      sent: 0,
      unavailable: 0,
      unverified: 0,
      remainingOffsets: pendingOffsets,
      cursor: /** @type {string | null} */ (null),
    };
    setProgress(totals);
    do {
      const step = await call("POST /groups/{group}/redrive", { group, topicId, endOffsets, cursor: totals.cursor });
      totals = {
        ...step,
        sent: totals.sent + step.sent,
        unavailable: totals.unavailable + step.unavailable,
        unverified: totals.unverified + step.unverified,
      };
      setProgress(totals);
    } while (totals.cursor !== null && isOpen.current);
    toast(totals.cursor === null ? outcome(totals) : `Stopped the redrive. ${outcome(totals)}`);
  };
  return h(
    ActionDialog,
    {
      title: "Redrive the dead letters",
      submit: "Redrive",
      command: moldau("groups redrive", [group], { "--execute": true }),
      run,
      progress:
        progress &&
        div(
          { class: "redrive-progress", role: "status" },
          meter(1 - Number(progress.remainingOffsets) / Number(pendingOffsets)),
          `${outcome(progress)} Remaining: up to ${count(progress.remainingOffsets)}. Closing this dialog stops the redrive.`,
        ),
    },
    p(
      null,
      "This sends the records of the new dead letters in ",
      strong(null, text(topic)),
      ` back to their partitions, at most ${count(pendingOffsets)}. Dead letters that arrive from now on are left. `,
      "A record that its partition no longer has is sent from the dead letter's copy, or else skipped.",
    ),
    notice("warning", "Every group that reads those partitions receives the records again."),
  );
}

/**
 * @param {string} topic
 * @param {string | null} topicId
 * @returns {import("../ui/table.js").Column<Api.DeadLetterEntry>[]}
 */
function columns(topic, topicId) {
  return [
    {
      label: "Origin",
      cell: (each) => [
        topicLink(each.originTopic),
        div("muted", `Partition ${each.originPartition}, offset ${count(each.originOffset)}`),
      ],
    },
    { label: "Cause", style: "wide", cell: (each) => text(each.cause) },
    { label: "Deliveries", style: "number optional", cell: (each) => count(each.deliveryCount) },
    { label: "Failed", style: "optional", cell: (each) => ago(each.timestampMs) },
    { label: "Copy", style: "optional", cell: (each) => (each.hasCopy ? "Yes" : muted("No")) },
    { label: "State", style: "optional", cell: (each) => (each.redriven ? badge("Handled") : badge("New", "warning")) },
    {
      label: "Actions",
      style: "row-actions",
      cell: (record) =>
        permitted(
          "POST /topics/{topic}/resend",
          { topic },
          action("Resend", () => openDialog(ResendDialog, { topic, topicId, record }), { style: "small" }),
        ),
    },
  ];
}

/**
 * @param {string} group
 * @param {Api.DeadLetterList} list
 */
function letterTable(group, { topic, topicId, exists, letters, cursor }) {
  if (topic === null) {
    return emptyState(
      "The group has no dead-letter topic",
      p(null, "Records that are rejected or fail too often are dropped. To keep them, run:"),
      commandLine("moldau topics create dlq.NAME -c errors.deadletterqueue.group.enable=true"),
      commandLine(moldau("configs set group", [group, "errors.deadletterqueue.topic.name=dlq.NAME"])),
    );
  }
  if (!exists) {
    return notice("warning", "The dead-letter topic ", strong(null, text(topic)), " does not exist yet.");
  }
  if (letters.length > 0) {
    return dataTable("Dead letters", columns(topic, topicId), letters);
  }
  return emptyState(cursor === null ? "No dead letters" : "This page has only records of other groups");
}

/** @param {{group: Api.GroupDetail}} props */
export function DeadLetters({ group: { summary } }) {
  const group = summary.id;
  const [all, setAll] = useState(false);
  const [cursors, setCursors] = useState(/** @type {string[]} */ ([]));
  const { data, error, loading } = useApi("GET /groups/{group}/dead-letters", {
    group,
    all,
    cursor: cursors.at(-1) ?? null,
  });
  const topic = data?.exists ? data.topic : null;
  const next = data?.cursor ?? null;
  return div(
    { class: "card list", "aria-busy": loading },
    data &&
      topic !== null &&
      div(
        "toolbar",
        permitted(
          "POST /groups/{group}/redrive",
          { group, topic },
          action("Redrive", () => openDialog(RedriveDialog, { group, topic, list: data }), {
            icon: "send",
            disabled: data.pendingOffsets === "0",
          }),
        ),
        span(null, `Up to ${count(data.pendingOffsets)} new in `, topicLink(topic)),
        checkbox("Also those that a redrive has handled", all, (checked) => {
          setAll(checked);
          setCursors([]);
        }),
        (cursors.length > 0 || next !== null) &&
          div(
            "pager",
            `Page ${cursors.length + 1}`,
            iconAction("left", "Previous page", () => setCursors(cursors.slice(0, -1)), cursors.length === 0),
            iconAction("right", "Next page", () => setCursors([...cursors, next ?? ""]), loading || next === null),
          ),
      ),
    errorNotice(error),
    data ? letterTable(group, data) : !error && placeholder(),
    topic !== null && commandLine(moldau("groups redrive", [group], { "--all": all })),
  );
}

import { Fragment, h } from "preact";
import { useState } from "preact/hooks";
import { div, p, span } from "../lib/dom.js";
import { byteRate, bytes, compact, count, plural, words } from "../lib/format.js";
import { useApi } from "../lib/hooks.js";
import { permitted, usePermissions } from "../lib/permissions.js";
import { href } from "../lib/router.js";
import { moldau } from "../lib/shell.js";
import { checkbox } from "../ui/fields.js";
import { openDialog } from "../ui/overlays.js";
import { action, badge, emptyState, iconAction, meter, PageHeader, placeholder, stats, tabs } from "../ui/parts.js";
import { serverList } from "../ui/table.js";
import { ago, mono, muted, text } from "../ui/text.js";
import { GROUP_COLUMNS } from "./groups.js";
import { topicError } from "./missing-topic.js";
import { RecordBrowser } from "./records.js";
import { readableSetting, sourceBadge } from "./setting-values.js";
import { AddPartitionsDialog, DeleteTopicDialog, EditSettingDialog } from "./topic-dialogs.js";
import { topicBadges } from "./topics.js";
import { TrimDialog } from "./trim-dialog.js";

/** @typedef {{topic: Api.TopicSummary}} TabProps */

/** @param {Api.TopicPartitionState} partition */
function replicas(partition) {
  return div(
    "badges nowrap",
    partition.replicas.map((id) => {
      const move = (partition.adding.includes(id) && " adding") || (partition.removing.includes(id) && " removing");
      return partition.isr.includes(id)
        ? badge([move && "Node ", id, move], "ok")
        : badge(["Node ", id, move || " out of sync"], move ? "info" : "warning");
    }),
  );
}

/** @param {TabProps} props */
function Partitions({ topic }) {
  return serverList("GET /topics/{topic}/partitions", {
    name: "partitions",
    request: { topic: topic.name },
    searchable: false,
    filters: permitted(
      "POST /topics/{topic}/partitions",
      { topic: topic.name },
      action("Add partitions", () => openDialog(AddPartitionsDialog, { topic }), { icon: "plus" }),
    ),
    columns: [
      { label: "Partition", sort: "partition", cell: (each) => span("name", each.partition) },
      {
        label: "Leader",
        sort: "leader",
        style: "nowrap",
        cell: (each) => (each.leader === null ? badge("Offline", "critical") : `Node ${each.leader}`),
      },
      { label: "Replicas and ISR", cell: replicas },
      { label: "Leader epoch", sort: "leaderEpoch", style: "number optional", cell: (each) => each.leaderEpoch },
      { label: "Start offset", sort: "startOffset", style: "number optional", cell: (each) => count(each.startOffset) },
      { label: "End offset", sort: "endOffset", style: "number", cell: (each) => count(each.endOffset) },
      {
        label: "Size",
        sort: "sizeBytes",
        style: "number optional",
        cell: (each, page) =>
          span(
            "with-meter",
            bytes(each.sizeBytes),
            meter((each.sizeBytes ?? 0) / Math.max(1, ...page.map((other) => other.sizeBytes ?? 0))),
          ),
      },
    ],
    empty: null,
    command: moldau("topics describe", [topic.name]),
  });
}

/** @param {TabProps} props */
function Settings({ topic }) {
  return serverList("GET /topics/{topic}/configs", {
    name: "settings",
    request: { topic: topic.name },
    order: { sort: "source", descending: true },
    columns: [
      {
        label: "Name",
        sort: "name",
        cell: (setting) => span({ title: setting.documentation ?? undefined }, mono(setting.name)),
      },
      {
        label: "Value",
        cell: (setting) => div("badges", mono(setting.value), muted(readableSetting(setting.name, setting.value))),
      },
      {
        label: "Source",
        sort: "source",
        style: "optional",
        cell: ({ source }) => sourceBadge(source, "dynamic_topic_config"),
      },
      {
        label: "Actions",
        style: "row-actions",
        cell: (setting) =>
          permitted(
            "PATCH /topics/{topic}/configs",
            { topic: topic.name },
            iconAction(
              "edit",
              `Edit ${setting.name}`,
              () => openDialog(EditSettingDialog, { topic, setting }),
              setting.readOnly,
            ),
          ),
      },
    ],
    empty: null,
    command: moldau("configs describe topic", [topic.name], { "--all": true }),
  });
}

/** @param {TabProps} props */
function Consumers({ topic }) {
  return serverList("GET /groups", {
    name: "groups",
    request: { topic: topic.name },
    columns: GROUP_COLUMNS.filter((column) => column.sort !== "topics"),
    empty: emptyState("No group has offsets for this topic", p(null, "Consumers without a group do not appear here.")),
  });
}

/** @param {TabProps} props */
function Producers({ topic }) {
  return serverList("GET /topics/{topic}/producers", {
    name: "producers",
    request: { topic: topic.name },
    order: { sort: "lastTimestampMs", descending: true },
    columns: [
      { label: "Producer ID", sort: "producerId", cell: (each) => mono(each.producerId) },
      { label: "Transactional ID", sort: "transactionalId", cell: (each) => text(each.transactionalId) },
      { label: "Partition", sort: "partition", style: "number", cell: (each) => each.partition },
      { label: "Epoch", style: "number optional", cell: (each) => each.producerEpoch },
      {
        label: "Last sequence",
        sort: "lastSequence",
        style: "number optional",
        cell: (each) => count(each.lastSequence),
      },
      { label: "Last record", sort: "lastTimestampMs", cell: (each) => ago(each.lastTimestampMs) },
      {
        label: "Open transaction",
        cell: (each) =>
          each.transactionStartOffset === null
            ? text(null)
            : badge(`From offset ${count(each.transactionStartOffset)}`, "warning"),
      },
    ],
    empty: emptyState(
      "No producers",
      p(null, "Only idempotent and transactional producers leave their state in a partition."),
    ),
  });
}

/** @param {TabProps} props */
function Retention({ topic }) {
  const [all, setAll] = useState(false);
  return serverList("GET /topics/{topic}/segments", {
    name: "segments",
    request: { topic: topic.name, replicas: all },
    filters: checkbox("All replicas", all, setAll),
    columns: [
      {
        label: "Partition",
        sort: "partition",
        style: "nowrap",
        cell: (each) => [
          span("name", each.partition),
          each.tier === "remote" ? muted(" in the store") : all && muted(` on node ${each.node}`),
        ],
      },
      { label: "Base offset", sort: "baseOffset", style: "number optional", cell: (each) => count(each.baseOffset) },
      { label: "Size", sort: "sizeBytes", style: "number", cell: (each) => bytes(each.sizeBytes) },
      { label: "Last record", sort: "lastTimestampMs", style: "optional", cell: (each) => ago(each.lastTimestampMs) },
      {
        label: "Next",
        sort: "dueMs",
        cell: (each) =>
          div(
            "badges nowrap",
            badge(words(each.next), each.next === "deleted" ? "warning" : "neutral"),
            each.dueMs !== null && ago(each.dueMs),
          ),
      },
      { label: "Reason", style: "wide optional", cell: (each) => muted(text(each.reason)) },
    ],
    empty: emptyState("No segments", p(null, "A partition gets its first segment with its first record.")),
    command: moldau("topics explain", [topic.name], { "--replicas": all }),
  });
}

/** @param {TabProps} props */
function Tiers({ topic }) {
  return serverList("GET /topics/{topic}/tiers", {
    name: "partitions",
    request: { topic: topic.name },
    searchable: false,
    columns: [
      {
        label: "Partition",
        sort: "partition",
        cell: (each) => div("badges", span("name", each.partition), each.problem !== null && muted(text(each.problem))),
      },
      { label: "Start offset", sort: "startOffset", style: "number optional", cell: (each) => count(each.startOffset) },
      { label: "Local start", style: "number optional", cell: (each) => count(each.localStartOffset) },
      { label: "Tiered end", style: "number optional", cell: (each) => count(each.tieredEndOffset) },
      { label: "Local", sort: "localBytes", style: "number", cell: (each) => bytes(each.localBytes) },
      { label: "Remote", sort: "remoteBytes", style: "number", cell: (each) => bytes(each.remoteBytes) },
      { label: "Upload lag", sort: "uploadLagBytes", style: "number", cell: (each) => bytes(each.uploadLagBytes) },
    ],
    empty: emptyState("This topic is not tiered", p(null, "Set remote.storage.enable=true to upload its segments.")),
    command: moldau("topics describe", [topic.name]),
  });
}

function StoreRequests() {
  return serverList("GET /store/requests", {
    name: "request counters",
    request: {},
    searchable: false,
    columns: [
      { label: "Node, all topics", sort: "node", cell: (each) => span("name", `Node ${each.node}`) },
      { label: "Operation", sort: "operation", cell: (each) => mono(each.operation) },
      { label: "Requests since start", sort: "requests", style: "number", cell: (each) => count(each.requests) },
      { label: "Errors", sort: "errors", style: "number", cell: (each) => count(each.errors) },
      { label: "Transferred", sort: "bytes", style: "number optional", cell: (each) => bytes(each.bytes) },
    ],
    empty: emptyState("No object store", p(null, "No node has remote.storage.url.")),
  });
}

/** @type {[key: string, content: import("preact").FunctionComponent<TabProps>, route: import("../lib/api.js").Route][]} */
const TABS = [
  ["partitions", Partitions, "GET /topics/{topic}/partitions"],
  ["records", RecordBrowser, "GET /topics/{topic}/records"],
  ["settings", Settings, "GET /topics/{topic}/configs"],
  ["consumers", Consumers, "GET /groups"],
  ["producers", Producers, "GET /topics/{topic}/producers"],
  ["retention", Retention, "GET /topics/{topic}/segments"],
  ["tiers", Tiers, "GET /topics/{topic}/tiers"],
  ["store", StoreRequests, "GET /store/requests"],
];

const TIERED_TABS = ["tiers", "store"];

/** @param {{topic: string, tab: string}} props */
export function TopicScreen({ topic: name, tab }) {
  const { data: topic, error } = useApi("GET /topics/{topic}", { topic: name }, 3000);
  const may = usePermissions({ topic: name });
  return h(
    Fragment,
    null,
    h(
      PageHeader,
      {
        title: name,
        parent: ["Topics", href("topics")],
        detail: topic && div("badges", mono(topic.id), topicBadges(topic)),
      },
      topic &&
        may("POST /topics/{topic}/trim") &&
        action("Delete records", () => openDialog(TrimDialog, { topic }), { icon: "empty" }),
      topic &&
        may("DELETE /topics/{topic}") &&
        action("Delete", () => openDialog(DeleteTopicDialog, { topic }), { icon: "trash", style: "danger" }),
    ),
    topicError(name, error),
    topic && may.isKnown
      ? [
          stats([
            ["Partitions", count(topic.partitions), `× ${plural(topic.replicationFactor, "replica")}`],
            topic.remoteBytes === null
              ? ["Size", bytes(topic.sizeBytes)]
              : ["Local size", bytes(topic.sizeBytes), `${bytes(topic.remoteBytes)} remote`],
            ["In", byteRate(topic.bytesInPerSecond), `${compact(topic.recordsInPerSecond)} records/s`],
            ["Out", byteRate(topic.bytesOutPerSecond)],
          ]),
          tabs(
            tab,
            TABS.filter(
              ([key, , route]) => may(route) && (topic.remoteBytes !== null || !TIERED_TABS.includes(key)),
            ).map(([key]) => [key, words(key), href("topics", name, key)]),
          ),
          h(TABS.find(([key]) => key === tab)?.[1] ?? Partitions, { key: topic.id, topic }),
        ]
      : !error && placeholder(),
  );
}

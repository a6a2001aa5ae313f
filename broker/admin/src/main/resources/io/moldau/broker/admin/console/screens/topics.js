import { Fragment, h } from "preact";
import { useState } from "preact/hooks";
import { div, p, span } from "../lib/dom.js";
import { byteRate, bytes, compact, count } from "../lib/format.js";
import { permitted, usePermissions } from "../lib/permissions.js";
import { href } from "../lib/router.js";
import { moldau } from "../lib/shell.js";
import { checkbox } from "../ui/fields.js";
import { openDialog } from "../ui/overlays.js";
import { action, badge, commandLine, emptyState, iconAction, meter, PageHeader, tabs } from "../ui/parts.js";
import { serverList } from "../ui/table.js";
import { ago, mono, text, topicLink } from "../ui/text.js";
import { CreateTopicDialog, PurgeTopicDialog, RestoreTopicDialog } from "./topic-dialogs.js";

/** @param {Api.TopicSummary} topic */
export function topicBadges(topic) {
  return [
    topic.offlinePartitions > 0 && badge(`${count(topic.offlinePartitions)} offline`, "critical"),
    topic.underReplicatedPartitions > 0 &&
      badge(`${count(topic.underReplicatedPartitions)} under-replicated`, "warning"),
    topic.cleanupPolicy.includes("compact") && badge("Compacted"),
    topic.internal && badge("Internal"),
    topic.link !== null && badge(["Link ", text(topic.link)], "info"),
  ];
}

/** @type {import("../ui/table.js").Column<Api.TopicSummary>[]} */
const TOPIC_COLUMNS = [
  {
    label: "Name",
    sort: "name",
    style: "wide",
    cell: (topic) => div("badges", topicLink(topic.name), topicBadges(topic)),
  },
  { label: "Partitions", sort: "partitions", style: "number optional", cell: (topic) => count(topic.partitions) },
  { label: "Replicas", sort: "replicationFactor", style: "number optional", cell: (topic) => topic.replicationFactor },
  {
    label: "Records/s",
    sort: "recordsInPerSecond",
    style: "number",
    cell: (topic) => compact(topic.recordsInPerSecond),
  },
  {
    label: "In",
    sort: "bytesInPerSecond",
    style: "number optional",
    cell: (topic) => byteRate(topic.bytesInPerSecond),
  },
  {
    label: "Out",
    sort: "bytesOutPerSecond",
    style: "number optional",
    cell: (topic) => byteRate(topic.bytesOutPerSecond),
  },
  {
    label: "Size",
    sort: "sizeBytes",
    style: "number",
    cell: (topic, page) =>
      span(
        "with-meter",
        bytes(topic.sizeBytes),
        meter((topic.sizeBytes ?? 0) / Math.max(1, ...page.map((each) => each.sizeBytes ?? 0))),
      ),
  },
];

/** @type {import("../ui/table.js").Column<Api.DeletedTopic>[]} */
const TRASH_COLUMNS = [
  { label: "Name", sort: "name", style: "wide", cell: (topic) => span("name", text(topic.name)) },
  { label: "ID", style: "optional nowrap", cell: (topic) => mono(topic.id) },
  { label: "Partitions", sort: "partitions", style: "number optional", cell: (topic) => count(topic.partitions) },
  { label: "Deleted", sort: "deletedAtMs", style: "optional", cell: (topic) => ago(topic.deletedAtMs) },
  { label: "Expires", sort: "expiresAtMs", cell: (topic) => ago(topic.expiresAtMs) },
  {
    label: "Actions",
    style: "row-actions",
    cell: (topic) => [
      permitted(
        "POST /trash/{topic}/restore",
        { topic: topic.name },
        action("Restore", () => openDialog(RestoreTopicDialog, { name: topic.name, id: topic.id }), {
          icon: "undo",
          style: "small",
        }),
      ),
      permitted(
        "DELETE /trash/{topic}",
        { topic: topic.name },
        iconAction("trash", `Purge ${topic.name}`, () => openDialog(PurgeTopicDialog, { topic })),
      ),
    ],
  },
];

function TopicList() {
  const may = usePermissions();
  const [internal, setInternal] = useState(false);
  return serverList("GET /topics", {
    name: "topics",
    request: { internal },
    columns: TOPIC_COLUMNS,
    order: { sort: "name", descending: false },
    filters: checkbox("Internal topics", internal, setInternal),
    empty: may("POST /topics")
      ? emptyState(
          "No topics yet",
          p(null, "Create a topic, or produce a record to a new one."),
          commandLine("echo hello | moldau produce greetings"),
        )
      : emptyState("No topics", p(null, "The list has only the topics that you may describe.")),
    command: moldau("topics list", [], { "--internal": internal }),
  });
}

function TrashList() {
  return serverList("GET /trash", {
    name: "deleted topics",
    request: {},
    columns: TRASH_COLUMNS,
    empty: emptyState(
      "The trash is empty",
      p(null, "Deleted topics stay here if the cluster keeps them, for example for a day:"),
      commandLine("moldau configs set brokers topic.trash.retention.ms=86400000"),
    ),
    command: "moldau topics trash",
  });
}

/** @param {{tab: "topics" | "trash"}} props */
export function TopicsScreen({ tab }) {
  return h(
    Fragment,
    null,
    h(
      PageHeader,
      { title: "Topics" },
      permitted(
        "POST /topics",
        {},
        action("Create topic", () => openDialog(CreateTopicDialog, {}), { icon: "plus", style: "primary" }),
      ),
    ),
    tabs(tab, [
      ["topics", "All topics", href("topics")],
      ["trash", "Trash", href("trash")],
    ]),
    h(tab === "topics" ? TopicList : TrashList, null),
  );
}

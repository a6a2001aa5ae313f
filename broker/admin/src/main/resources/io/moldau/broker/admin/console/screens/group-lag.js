// Why a group lags: the verdict, the lag over time, and each partition with its member.
import { Fragment, h } from "preact";
import { div, li, p, span, strong, ul } from "../lib/dom.js";
import { compact, count, duration, words } from "../lib/format.js";
import { useApi } from "../lib/hooks.js";
import { moldau } from "../lib/shell.js";
import { Chart } from "../ui/chart.js";
import { badge, emptyState, errorNotice, notice } from "../ui/parts.js";
import { dataTable, serverList } from "../ui/table.js";
import { ago, escaped, mono, muted, text, topicLink } from "../ui/text.js";
import { Positions } from "./group-positions.js";
import { lagCell, lagTime } from "./groups.js";

const SAMPLE_INTERVAL_MS = 10_000;

/** The causes with which a record may block the group. */
const STANDING_CAUSES = ["stuck_member", "rebalances", "no_member", "unknown"];

/** @param {Api.LagFinding} finding */
function findingEntry({ cause, problem, title, message, advice }) {
  const tone = problem ? "warning" : cause === "none" ? "ok" : "info";
  return li(
    null,
    notice(tone, p(null, strong(null, `${title}. `), escaped(message)), advice && p("muted", escaped(advice))),
  );
}

/** @param {Api.LagSample[]} samples */
function lagChart(samples) {
  const byTime = new Map(samples.map((sample) => [sample.atMs, sample]));
  const start = samples[0]?.atMs ?? 0;
  const length = samples.length === 0 ? 0 : ((samples.at(-1)?.atMs ?? 0) - start) / SAMPLE_INTERVAL_MS + 1;
  const times = Array.from({ length }, (_, i) => start + i * SAMPLE_INTERVAL_MS);
  const incomplete = times.map((ms) => !byTime.get(ms)?.complete);
  return [
    h(Chart, {
      title: "Offset lag over time",
      format: compact,
      times,
      incomplete,
      series: [{ name: "records", values: times.map((ms) => byTime.get(ms)?.records ?? null) }],
    }),
    incomplete.includes(true) &&
      p(
        "muted",
        "The shaded periods lack some partitions: the group had no offset for them, or their leader has restarted.",
      ),
  ];
}

/** @typedef {Map<string, Api.PartitionLag>} Explained */

/**
 * The columns that come from the explanation.
 * @param {Explained} explained
 * @returns {import("../ui/table.js").Column<{topic: string, partition: number}>[]}
 */
function explainedColumns(explained) {
  /** @param {{topic: string, partition: number}} each */
  const find = (each) => explained.get(`${each.topic}/${each.partition}`);
  return [
    {
      label: "Member",
      cell: (each) => {
        const { clientId = null, host = null } = find(each) ?? {};
        return host === null ? text(null) : div("badges", text(clientId), muted(mono(host)));
      },
    },
    {
      label: "In / out per s",
      style: "number optional",
      cell: (each) => {
        const { writtenPerSecond = null, readPerSecond = null } = find(each) ?? {};
        return readPerSecond === null ? text(null) : `${compact(writtenPerSecond)} / ${compact(readPerSecond)}`;
      },
    },
    {
      label: "Cause",
      style: "optional",
      cell: (each) => {
        const cause = find(each)?.cause;
        return cause
          ? badge(words(cause), cause === "catching_up" || cause === "unknown" ? "info" : "warning")
          : text(null);
      },
    },
  ];
}

/** @param {Api.ShareProgress | null} share */
function oldestRecord(share) {
  if (!share?.oldestState) {
    return text(null);
  }
  return div(
    "badges",
    share.stalledMs > 0 && badge(`Stalled for ${duration(share.stalledMs)}`, "critical"),
    span(null, `${words(share.oldestState)}, delivery ${share.oldestDeliveryCount}`),
    share.oldestMember && mono(share.oldestMember),
    share.deadLetterError && text(share.deadLetterError),
  );
}

/** @type {import("../ui/table.js").Column<Api.GroupOffset>[]} */
const CONSUMER_COLUMNS = [
  { label: "Committed", sort: "offset", style: "number optional", cell: (each) => count(each.offset) },
  { label: "Last commit", sort: "committedAtMs", style: "number optional", cell: (each) => ago(each.committedAtMs) },
  { label: "Time lag", sort: "lagSeconds", style: "number", cell: (each) => lagTime(each.lagSeconds) },
];

/** @type {import("../ui/table.js").Column<Api.GroupOffset>[]} */
const SHARE_COLUMNS = [
  { label: "Start offset", sort: "offset", style: "number optional", cell: (each) => count(each.offset) },
  { label: "Acquired", style: "number", cell: (each) => count(each.share?.acquired ?? null) },
  { label: "To redeliver", style: "number optional", cell: (each) => count(each.share?.awaitingRedelivery ?? null) },
  { label: "Oldest record", style: "optional", cell: (each) => oldestRecord(each.share) },
];

/** @type {import("../ui/table.js").Column<{topic: string, partition: number}>[]} */
const NAME_COLUMNS = [
  { label: "Topic", cell: (each) => topicLink(each.topic) },
  { label: "Partition", style: "number", cell: (each) => each.partition },
];

/** @type {import("../ui/table.js").Column<Api.PartitionLag>[]} */
const UNCOMMITTED_COLUMNS = [
  { label: "Time lag", style: "number", cell: (each) => lagTime(each.lagSeconds) },
  { label: "Lag", style: "number", cell: (each) => count(each.lagRecords) },
];

/** @param {{group: Api.GroupDetail}} props */
export function Lag({ group: { summary } }) {
  const { data, error, stale } = useApi("GET /groups/{group}/lag", { group: summary.id });
  const standing = data?.partitions.filter((each) => STANDING_CAUSES.includes(each.cause ?? "")) ?? [];
  // A record that was shown is loaded again as soon as the group has moved.
  const positionsKey = standing
    .filter((each) => each.cause !== "unknown")
    .map((each) => `${each.topic}/${each.partition}@${each.offset}`)
    .sort()
    .join();
  const columns = explainedColumns(new Map(data?.partitions.map((each) => [`${each.topic}/${each.partition}`, each])));
  const uncommitted =
    data?.partitions.filter((each) => each.offset === null && (each.cause !== null || Number(each.lagRecords) > 0)) ??
    [];
  return h(
    Fragment,
    null,
    errorNotice(error),
    data && !stale && ul({ class: "problems", "aria-label": "Verdict" }, data.findings.map(findingEntry)),
    standing.length > 0 && !stale && summary.type !== "share" && h(Positions, { key: positionsKey, group: summary.id }),
    data && data.samples.length > 0 && lagChart(data.samples),
    uncommitted.length > 0 &&
      div(
        "card list",
        dataTable("Partitions without an offset", [...NAME_COLUMNS, ...columns, ...UNCOMMITTED_COLUMNS], uncommitted),
      ),
    h(Offsets, { summary, columns }),
  );
}

/** @param {{summary: Api.GroupSummary, columns: ReturnType<typeof explainedColumns>}} props */
function Offsets({ summary, columns }) {
  return serverList("GET /groups/{group}/offsets", {
    name: "partitions",
    request: { group: summary.id },
    columns: [
      { label: "Topic", sort: "topic", cell: (each) => topicLink(each.topic) },
      { label: "Partition", sort: "partition", style: "number", cell: (each) => each.partition },
      ...columns,
      ...(summary.type === "share" ? SHARE_COLUMNS : CONSUMER_COLUMNS),
      { label: "Lag", sort: "lagRecords", style: "number", cell: lagCell },
    ],
    empty: emptyState("The group has no offsets"),
    command: moldau("groups explain", [summary.id]),
  });
}

import { Fragment, h } from "preact";
import { a, div, li, p, span, ul } from "../lib/dom.js";
import { count, localTime, plural, words } from "../lib/format.js";
import { useApi } from "../lib/hooks.js";
import { href } from "../lib/router.js";
import { moldau } from "../lib/shell.js";
import {
  badge,
  commandLine,
  emptyState,
  errorNotice,
  notice,
  PageHeader,
  placeholder,
  stats,
  tabs,
  titled,
} from "../ui/parts.js";
import { dataTable, serverList } from "../ui/table.js";
import { mono, text, topicLink } from "../ui/text.js";
import { lagTime } from "./groups.js";

/** @type {Record<Api.LinkCheck["result"], import("../ui/parts.js").Tone>} */
const TONES = { equal: "ok", different: "critical", unchecked: "warning", skipped: "neutral" };

/** @type {import("../ui/table.js").Column<Api.LinkCheck>[]} */
const CHECK_COLUMNS = [
  { label: "Subject", cell: (check) => mono(check.subject) },
  {
    label: "Result",
    cell: (check) => badge(words(check.result) + (check.accepted ? ", accepted" : ""), TONES[check.result]),
  },
  { label: "Compared", style: "number", cell: (check) => count(check.compared) },
  {
    label: "Findings",
    style: "wide",
    cell: (check) =>
      check.findings.length > 0 ? ul(null, ...check.findings.map((finding) => li(null, text(finding)))) : text(null),
  },
];

/** @param {Api.LinkSummary | Api.LinkTopic} copy */
function stateBadge({ condition, problem }) {
  const needsAttention = condition === "paused" || problem;
  return badge(words(condition), condition === "failed" ? "critical" : needsAttention ? "warning" : "info");
}

/** @param {Api.LinkSummary} link */
function resultBadge({ comparison }) {
  const results = comparison?.checks.map((check) => check.result) ?? [];
  const worst = results.find((result) => result === "different") ?? results.find((result) => result === "unchecked");
  if (worst) {
    return badge(words(worst), TONES[worst]);
  }
  return comparison ? badge("No difference found", "ok") : badge("None");
}

/** @param {Api.LinkSummary | Api.LinkTopic} copy */
function lagOf({ lagRecords, lagSeconds }) {
  return count(lagSeconds === null ? null : lagRecords);
}

/** @type {import("../ui/table.js").Column<Api.LinkTopic>[]} */
const TOPIC_COLUMNS = [
  {
    label: "Topic",
    sort: "topic",
    cell: (each) => (each.state === "deleted" ? text(each.topic) : topicLink(each.topic)),
  },
  {
    label: "State",
    sort: "condition",
    cell: (each) => (each.state === "deleted" ? badge("Deleted") : stateBadge(each)),
  },
  { label: "Partitions", sort: "partitions", style: "number optional", cell: (each) => count(each.partitions) },
  { label: "Lag", sort: "lagRecords", style: "number", cell: lagOf },
  { label: "Time lag", sort: "lagSeconds", style: "number optional", cell: (each) => lagTime(each.lagSeconds) },
  { label: "Lost records", sort: "lostRecords", style: "number optional", cell: (each) => count(each.lostRecords) },
  { label: "Problem", sort: "problem", style: "wide", cell: (each) => text(each.problem) },
];

/** @type {import("../ui/table.js").Column<Api.LinkSummary>[]} */
const LINK_COLUMNS = [
  { label: "Link", cell: (link) => a({ class: "name", href: href("links", link.name) }, text(link.name)) },
  { label: "Source", style: "optional", cell: (link) => mono(link.source) },
  { label: "State", cell: stateBadge },
  {
    label: "Topics",
    style: "number",
    cell: (link) => count(link.topics) + (link.failedTopics > 0 ? `, ${link.failedTopics} failed` : ""),
  },
  { label: "Lag", style: "number", cell: lagOf },
  { label: "Last comparison", style: "optional", cell: resultBadge },
  { label: "Problem", style: "wide", cell: (link) => text(link.problem) },
];

/** The overview's list of the cluster links. */
export function Links() {
  const { data } = useApi("GET /links", {});
  return data?.total
    ? titled(
        "Cluster links",
        div("card list", dataTable("Links", LINK_COLUMNS, data.items), commandLine("moldau link list")),
      )
    : null;
}

export function LinksScreen() {
  return h(
    Fragment,
    null,
    h(PageHeader, { title: "Cluster links" }),
    serverList("GET /links", {
      name: "links",
      request: {},
      columns: LINK_COLUMNS,
      empty: emptyState(
        "No cluster links",
        p(null, "A link copies the topics of a running Kafka or Moldau cluster, with the same offsets."),
        commandLine("moldau link create NAME --from HOST:PORT"),
      ),
      command: "moldau link list",
    }),
  );
}

/** @param {Api.LinkSummary} link */
function topics({ name }) {
  return serverList("GET /links/topics", {
    name: "topics",
    request: { link: name },
    columns: TOPIC_COLUMNS,
    empty: emptyState("The link has no topics yet"),
    command: moldau("link status", [name]),
  });
}

/** @param {Api.LinkSummary} link */
function lastComparison({ name, comparison }) {
  return div(
    "card list",
    comparison
      ? [
          div("toolbar", `Comparison of ${plural(comparison.topics, "topic")} at ${localTime(comparison.timeMs)}`),
          dataTable("Subjects", CHECK_COLUMNS, comparison.checks),
        ]
      : emptyState("The clusters have not been compared"),
    commandLine(moldau("link verify", [name])),
  );
}

/** @type {Partial<Record<Api.LinkSummary["condition"], [purpose: string, verb: string]>>} */
const NEXT_STEPS = {
  copying: ["To move the writes to this cluster, stop the source's producers and run:", "promote"],
  paused: ["To continue copying, run:", "resume"],
  stalled: ["To see each problem, run:", "status"],
  failed: ["To see each problem and its remedy, run:", "status"],
};

/**
 * @param {Api.LinkSummary} link
 * @param {string} tab
 */
function content(link, tab) {
  const next = NEXT_STEPS[link.condition];
  return [
    link.problem && notice("warning", text(link.problem)),
    link.notices.length > 0 &&
      notice(
        "info",
        link.notices.map((each) => p(null, text(each))),
      ),
    stats([
      ["Topics", count(link.topics), link.failedTopics > 0 && `${count(link.failedTopics)} failed`],
      ["Lag", lagOf(link), "records"],
      ["Time lag", lagTime(link.lagSeconds)],
      ["Last comparison", resultBadge(link)],
    ]),
    tabs(tab, [
      ["topics", "Topics", href("links", link.name)],
      ["comparison", "Comparison", href("links", link.name, "comparison")],
    ]),
    tab === "comparison" ? lastComparison(link) : topics(link),
    next && titled("Next step", p("muted", next[0]), commandLine(moldau(`link ${next[1]}`, [link.name]))),
  ];
}

/** @param {{name: string, tab: string}} props */
export function LinkScreen({ name, tab }) {
  const { data, error } = useApi("GET /links", { search: name }, 3000);
  const link = data?.items.find((each) => each.name === name);
  const detail = link && div("badges", stateBadge(link), span(null, "Cluster link from ", mono(link.source)));
  return h(
    Fragment,
    null,
    h(PageHeader, { title: name, parent: ["Cluster links", href("links")], detail }),
    errorNotice(error),
    !data && !error && placeholder(),
    data && (link ? content(link, tab) : emptyState("There is no such link")),
  );
}

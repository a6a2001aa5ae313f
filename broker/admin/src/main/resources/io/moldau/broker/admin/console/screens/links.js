import { Fragment, h } from "preact";
import { a, div, li, p, span, ul } from "../lib/dom.js";
import { count, duration, localTime, plural, words } from "../lib/format.js";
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
function stateBadge(copy) {
  const { condition } = copy;
  const needsAttention = condition === "paused" || problemsOf(copy).length > 0;
  return badge(words(condition), condition === "failed" ? "critical" : needsAttention ? "warning" : "info");
}

/** @param {Api.LinkSummary | Api.LinkTopic} copy */
function problemsOf(copy) {
  return [...(("pair" in copy && copy.pair?.problems) || []), ...(copy.problem === null ? [] : [copy.problem])];
}

/** @param {number | null} seconds an upper bound */
function age(seconds) {
  return seconds === 0 ? "0 s" : duration(seconds === null ? null : seconds * 1000);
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
function lagOf({ lagRecords, lagAgeSeconds }) {
  return lagAgeSeconds === null ? count(lagRecords) : `Unknown for ${age(lagAgeSeconds)}`;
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
  { label: "Role", cell: (link) => text(link.pair && words(link.pair.role)) },
  { label: "State", cell: stateBadge },
  {
    label: "Topics",
    style: "number",
    cell: (link) =>
      count(link.state === "not_standby" ? null : link.topics) +
      (link.failedTopics > 0 ? `, ${link.failedTopics} failed` : ""),
  },
  { label: "Lag", style: "number", cell: lagOf },
  { label: "Last comparison", style: "optional", cell: resultBadge },
  { label: "Problem", style: "wide", cell: (link) => text(problemsOf(link)[0] ?? null) },
];

/** Says on every page that this cluster accepts no writes. */
export function RoleNotice() {
  const { data } = useApi("GET /cluster/role", {});
  return data?.refusal && data.link
    ? notice(
        data.role === "fenced" ? "critical" : "info",
        text(data.refusal),
        " ",
        a({ href: href("links", data.link) }, "Show the pair"),
      )
    : null;
}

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

/** @type {import("../ui/table.js").Column<Api.CopiedState>[]} */
const COPY_COLUMNS = [
  { label: "State", cell: (copy) => (copy.kind === "acls" ? "ACLs" : words(copy.kind)) },
  {
    label: "Age, at most",
    style: "number",
    cell: (copy) => (copy.ageSeconds === null ? "No copy" : age(copy.ageSeconds)),
  },
];

/** @param {Api.PairSummary} pair */
function pairFacts(pair) {
  return [
    pair.operation && notice("info", `A ${pair.operation} is in progress.`),
    pair.savedRecords > 0 &&
      notice("info", `This cluster has saved ${plural(pair.savedRecords, "record")}; see moldau strays export.`),
    stats([
      ["This cluster", words(pair.role), `epoch ${pair.epoch}`],
      ["Other cluster", words(pair.peerRole ?? "unknown")],
      [
        "Last contact",
        pair.contactAgeSeconds === null ? "None" : `${age(pair.contactAgeSeconds)} ago`,
        pair.contactProblem && text(pair.contactProblem),
      ],
      ["Age of the copy", pair.copyAgeSeconds === null ? "Not complete" : age(pair.copyAgeSeconds)],
    ]),
    titled("Next step", p("muted", pair.nextStep), commandLine(pair.nextCommand)),
  ];
}

/** @param {Api.PairSummary} pair */
function copies(pair) {
  return div(
    "card list",
    dataTable("Copied state", COPY_COLUMNS, pair.copies),
    div("toolbar", `Not copied: ${pair.notCopied.join(", ")}.`),
  );
}

/**
 * @param {Api.LinkSummary} link
 * @param {string | undefined} requested the tab
 */
function content(link, requested) {
  const { pair, name } = link;
  const hasLag = link.state !== "not_standby";
  const tab = requested ?? (pair ? "copy" : "topics");
  const next = !pair && NEXT_STEPS[link.condition];
  const problems = problemsOf(link);
  /** @type {[string, string, string][]} */
  const entries = [["comparison", "Comparison", href("links", name, "comparison")]];
  if (hasLag) {
    entries.unshift(["topics", "Topics", pair ? href("links", name, "topics") : href("links", name)]);
  }
  if (pair) {
    entries.unshift(["copy", "Standby's copy", href("links", name)]);
  }
  return [
    problems.length > 0 &&
      notice(
        "warning",
        problems.map((each) => p(null, text(each))),
      ),
    link.notices.length > 0 &&
      notice(
        "info",
        link.notices.map((each) => p(null, text(each))),
      ),
    pair && pairFacts(pair),
    hasLag &&
      stats([
        ["Topics", count(link.topics), link.failedTopics > 0 && `${count(link.failedTopics)} failed`],
        ["Lag", lagOf(link), link.lastLagRecords === null ? "records" : `${count(link.lastLagRecords)} records before`],
        ["Time lag", lagTime(link.lagSeconds)],
        ["Last comparison", resultBadge(link)],
      ]),
    tabs(tab, entries),
    tab === "comparison" ? lastComparison(link) : pair && tab === "copy" ? copies(pair) : topics(link),
    next && titled("Next step", p("muted", next[0]), commandLine(moldau(`link ${next[1]}`, [link.name]))),
  ];
}

/** @param {{name: string, tab: string | undefined}} props */
export function LinkScreen({ name, tab }) {
  const { data, error } = useApi("GET /links", { search: name }, 3000);
  const link = data?.items.find((each) => each.name === name);
  const detail =
    link &&
    div(
      "badges",
      stateBadge(link),
      span(null, link.pair ? "Standby pair with " : "Cluster link from ", mono(link.source)),
    );
  return h(
    Fragment,
    null,
    h(PageHeader, { title: name, parent: ["Cluster links", href("links")], detail }),
    errorNotice(error),
    !data && !error && placeholder(),
    data && (link ? content(link, tab) : emptyState("There is no such link")),
  );
}

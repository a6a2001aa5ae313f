import { Fragment, h } from "preact";
import { a, div, li, span, ul } from "../lib/dom.js";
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
  titled,
} from "../ui/parts.js";
import { dataTable } from "../ui/table.js";
import { mono, text } from "../ui/text.js";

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

/** @param {Api.LinkSummary} link */
function stateBadge(link) {
  return badge(words(link.state), link.state === "paused" || link.problem ? "warning" : "info");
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
  { label: "Lag", style: "number", cell: (link) => count(link.lagRecords) },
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

/** @param {Api.LinkSummary} link */
function content(link) {
  const { comparison } = link;
  return [
    link.problem && notice("warning", text(link.problem)),
    stats([
      ["Topics", count(link.topics)],
      ["Failed topics", count(link.failedTopics)],
      ["Lag", count(link.lagRecords), "records"],
      ["Last comparison", resultBadge(link)],
    ]),
    titled(
      comparison
        ? `Comparison of ${plural(comparison.topics, "topic")} at ${localTime(comparison.timeMs)}`
        : "Comparison",
      div(
        "card list",
        comparison
          ? dataTable("Subjects", CHECK_COLUMNS, comparison.checks)
          : emptyState("The clusters have not been compared"),
        commandLine(moldau("link verify", [link.name])),
      ),
    ),
  ];
}

/** @param {{name: string}} props */
export function LinkScreen({ name }) {
  const { data, error } = useApi("GET /links", {}, 3000);
  const link = data?.items.find((each) => each.name === name);
  const detail = link && div("badges", stateBadge(link), span(null, "Cluster link from ", mono(link.source)));
  return h(
    Fragment,
    null,
    h(PageHeader, { title: name, parent: ["Overview", href("overview")], detail }),
    errorNotice(error),
    !data && !error && placeholder(),
    data && (link ? content(link) : emptyState("There is no such link")),
  );
}

import { Fragment, h } from "preact";
import { div, li, span, ul } from "../lib/dom.js";
import { count, localTime, plural, words } from "../lib/format.js";
import { useApi } from "../lib/hooks.js";
import { badge, commandLine, titled } from "../ui/parts.js";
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
function report({ name, comparison }) {
  return (
    comparison &&
    titled(
      `Link ${name}: comparison of ${plural(comparison.topics, "topic")} at ${localTime(comparison.timeMs)}`,
      div(
        "card list",
        dataTable(`Comparison of ${name}`, CHECK_COLUMNS, comparison.checks),
        commandLine(`moldau link verify ${name}`),
      ),
    )
  );
}

/** The cluster links, and the latest comparison of each. */
export function Links() {
  const { data } = useApi("GET /links", {});
  /** @type {import("../ui/table.js").Column<Api.LinkSummary>[]} */
  const columns = [
    { label: "Link", cell: (link) => span("name", text(link.name)) },
    { label: "Source", style: "optional", cell: (link) => mono(link.source) },
    {
      label: "State",
      cell: (link) => badge(words(link.state), link.state === "paused" || link.problem ? "warning" : "info"),
    },
    {
      label: "Topics",
      style: "number",
      cell: (link) => count(link.topics) + (link.failedTopics > 0 ? `, ${link.failedTopics} failed` : ""),
    },
    { label: "Lag", style: "number", cell: (link) => count(link.lagRecords) },
    { label: "Problem", style: "wide", cell: (link) => text(link.problem) },
  ];
  return data?.total
    ? h(
        Fragment,
        null,
        titled(
          "Cluster links",
          div("card list", dataTable("Links", columns, data.items), commandLine("moldau link list")),
        ),
        ...data.items.map(report),
      )
    : null;
}

import { Fragment, h } from "preact";
import { p, span } from "../lib/dom.js";
import { count, duration, words } from "../lib/format.js";
import { useFields } from "../lib/hooks.js";
import { filterSelect } from "../ui/fields.js";
import { badge, emptyState, meter, PageHeader } from "../ui/parts.js";
import { serverList } from "../ui/table.js";
import { groupLink, muted } from "../ui/text.js";

const TYPES = ["classic", "consumer", "share", "streams"];
const STATES = ["Stable", "Empty", "PreparingRebalance", "CompletingRebalance", "Assigning", "Reconciling", "NotReady"];

/**
 * Kafka's state says only whether the group is rebalancing, so its progress stands beside it.
 * @param {Api.GroupSummary} group
 */
export function stateBadge({ state, progress }) {
  /** @type {Record<string, import("../ui/parts.js").Tone>} */
  const tones = { Stable: "ok", Empty: "neutral", Dead: "neutral", Unknown: "critical" };
  /** @type {Record<string, import("../ui/parts.js").Tone>} */
  const progressTones = { stuck: "warning", behind: "warning", no_member: "warning" };
  return progress
    ? span("badges", badge(state), badge(words(progress), progressTones[progress] ?? "info"))
    : badge(state, tones[state] ?? "warning");
}

/** @param {number | null} seconds */
export function lagTime(seconds) {
  return seconds === 0 ? "0 s" : duration(seconds === null ? null : seconds * 1000);
}

/**
 * Shows a lag with a bar that compares it with the others on the page.
 * @param {{lagRecords: string | null, progress: string | null}} item
 * @param {{lagRecords: string | null}[]} page
 */
export function lagCell({ lagRecords, progress }, page) {
  return span(
    "with-meter",
    count(lagRecords),
    meter(
      Number(lagRecords) / Math.max(1, ...page.map((each) => Number(each.lagRecords))),
      progress ? "warning" : "info",
    ),
  );
}

/** @type {import("../ui/table.js").Column<Api.GroupSummary>[]} */
export const GROUP_COLUMNS = [
  { label: "Group", sort: "id", style: "wide", cell: (group) => groupLink(group.id) },
  { label: "Type", sort: "type", style: "optional", cell: (group) => muted(words(group.type)) },
  { label: "State", sort: "state", cell: (group) => stateBadge(group) },
  { label: "Members", sort: "members", style: "number optional", cell: (group) => count(group.members) },
  { label: "Topics", sort: "topics", style: "number optional", cell: (group) => count(group.topics) },
  { label: "Time lag", sort: "lagSeconds", style: "number optional", cell: (group) => lagTime(group.lagSeconds) },
  { label: "Lag", sort: "lagRecords", style: "number", cell: lagCell },
];

export function GroupsScreen() {
  const [{ type, state }, bind] = useFields({ type: "", state: "" });
  return h(
    Fragment,
    null,
    h(PageHeader, { title: "Groups" }),
    serverList("GET /groups", {
      name: "groups",
      request: { type: type || null, state: state || null },
      order: { sort: "id", descending: false },
      columns: GROUP_COLUMNS,
      filters: [
        filterSelect("Type", bind("type"), [
          ["", "All types"],
          ...TYPES.map((each) => /** @type {const} */ ([each, words(each)])),
        ]),
        filterSelect("State", bind("state"), [
          ["", "All states"],
          ...STATES.map((each) => /** @type {const} */ ([each, each])),
        ]),
      ],
      empty:
        type || state
          ? emptyState("No groups match the filters")
          : emptyState("No groups yet", p(null, "A group appears when a consumer joins it or commits an offset.")),
      command: type || state ? null : "moldau groups list",
    }),
  );
}

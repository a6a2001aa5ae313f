import { Fragment, h } from "preact";
import { div, li, ol, p, span, strong } from "../lib/dom.js";
import { compact, count, duration, localTime, plural, words } from "../lib/format.js";
import { useApi } from "../lib/hooks.js";
import { permitted, usePermissions } from "../lib/permissions.js";
import { href } from "../lib/router.js";
import { moldau } from "../lib/shell.js";
import { Chart } from "../ui/chart.js";
import { openDialog } from "../ui/overlays.js";
import {
  action,
  badge,
  commandLine,
  emptyState,
  errorNotice,
  notice,
  PageHeader,
  placeholder,
  stats,
  tabs,
  unavailableNotice,
} from "../ui/parts.js";
import { dataTable } from "../ui/table.js";
import { ago, escaped, mono, muted, text, topicLink } from "../ui/text.js";
import { DeadLetters } from "./dead-letters.js";
import { DeleteGroupDialog, ResetOffsetsDialog } from "./group-dialogs.js";
import { Lag } from "./group-lag.js";
import { lagTime, stateBadge } from "./groups.js";

/** @typedef {{group: Api.GroupDetail}} TabProps */

const MEMBERS_MAX = 500;
const ORDERLY_CAUSES = ["joined", "left"];

/** @param {TabProps} props */
function Members({ group: { summary, members } }) {
  /** @type {import("../ui/table.js").Column<Api.GroupMember>[]} */
  const columns = [
    {
      label: "Client ID",
      cell: (member) =>
        div(
          "badges",
          span("name", text(member.clientId)),
          member.instanceId !== null && badge(["Static ", text(member.instanceId)]),
        ),
    },
    { label: "Host", style: "nowrap", cell: (member) => mono(member.host.replace(/^\//, "")) },
    { label: "Member ID", style: "optional", cell: (member) => muted(mono(member.memberId)) },
    {
      label: "Assignment",
      cell: (member) =>
        member.assignment.length === 0
          ? muted("None")
          : member.assignment.map((each) => div(null, topicLink(each.topic), " ", muted(each.partitions.join(", ")))),
    },
  ];
  return div(
    "card list",
    members.length === 0
      ? emptyState("The group has no members")
      : dataTable("Members", columns, members.slice(0, MEMBERS_MAX)),
    members.length > MEMBERS_MAX &&
      div("progress", `The first ${MEMBERS_MAX} of ${count(members.length)} members. The command lists all.`),
    commandLine(moldau("groups describe", [summary.id])),
  );
}

/** @param {Api.Rebalance} rebalance */
function timelineEntry({ atMs, epoch, members, pausedMs, movedCount, moved, causes, moreCauses }) {
  const isOrderly = causes.every((cause) => ORDERLY_CAUSES.includes(cause.type));
  const figures = [
    plural(members, "member"),
    `${count(movedCount)} moved`,
    pausedMs > 0 && `paused for ${duration(pausedMs)}`,
  ];
  return li(
    isOrderly ? "info" : "warning",
    div(
      "badges",
      strong(null, `Epoch ${epoch}`),
      muted(figures.filter(Boolean).join(" · ")),
      span("timeline-time muted", ago(atMs)),
    ),
    causes.map((cause) =>
      div(
        "cause",
        p(
          null,
          badge(words(cause.type), ORDERLY_CAUSES.includes(cause.type) ? "neutral" : "warning"),
          " ",
          escaped(cause.reason),
        ),
        cause.advice && p("advice", escaped(cause.advice)),
      ),
    ),
    moreCauses > 0 && p("muted", `And ${plural(moreCauses, "more cause")}.`),
    moved.length > 0 && p("muted mono", escaped(moved.join(", ")), movedCount > moved.length && ", …"),
  );
}

/** @param {TabProps} props */
function Rebalances({ group: { summary } }) {
  const { data, error } = useApi("GET /groups/{group}/rebalances", {
    group: summary.id,
    sort: "atMs",
    descending: true,
  });
  const none = emptyState("No rebalances", p(null, "The cluster keeps the last 100 rebalances of a group."));
  return div(
    "card list",
    errorNotice(error),
    data
      ? [
          unavailableNotice(data.unavailableNodes),
          data.total === 0
            ? none
            : ol({ class: "timeline", "aria-label": "Rebalances" }, data.items.map(timelineEntry)),
        ]
      : !error && placeholder(),
    commandLine(moldau("groups explain", [summary.id])),
  );
}

/**
 * Returns how far the partitions that are in both snapshots have advanced.
 * @param {Api.OffsetSnapshot | undefined} before
 * @param {Api.OffsetSnapshot} after
 */
function advance(before, after) {
  const earlier = new Map(before?.offsets.map((each) => [`${each.topic}/${each.partition}`, each.offset]));
  return after.offsets.reduce(
    (total, each) =>
      total + BigInt(each.offset) - BigInt(earlier.get(`${each.topic}/${each.partition}`) ?? each.offset),
    0n,
  );
}

/** @param {TabProps} props */
function History({ group }) {
  const { id } = group.summary;
  const { data, error } = useApi("GET /groups/{group}/offset-history", { group: id }, 15_000);
  const rows = (data?.items ?? []).map((snapshot, i, all) => {
    const before = all[i - 1];
    const records = before ? advance(before, snapshot) : null;
    return {
      ...snapshot,
      records,
      rate: before ? Math.max(0, (Number(records) * 1000) / (snapshot.atMs - before.atMs)) : null,
    };
  });
  /** @type {import("../ui/table.js").Column<(typeof rows)[number]>[]} */
  const columns = [
    { label: "Time", style: "nowrap", cell: (row) => localTime(row.atMs).slice(0, 19) },
    { label: "Age", style: "optional", cell: (row) => muted(ago(row.atMs)) },
    { label: "Partitions", style: "number optional", cell: (row) => count(row.offsets.length) },
    { label: "Records since the previous", style: "number", cell: (row) => count(row.records) },
    {
      label: "Actions",
      style: "row-actions",
      cell: (row) =>
        permitted(
          "POST /groups/{group}/offset-reset",
          { group: id },
          action("Reset to here", () => openDialog(ResetOffsetsDialog, { group, historyMs: row.atMs }), {
            icon: "undo",
            style: "small",
          }),
        ),
    },
  ];
  const none = emptyState(
    "No history yet",
    p(null, "Offsets are recorded at most once a minute, and when the group becomes empty."),
  );
  return h(
    Fragment,
    null,
    rows.length > 2 &&
      h(Chart, {
        title: "Committed records",
        format: compact,
        times: rows.map((row) => row.atMs),
        series: [{ name: "per second", values: rows.map((row) => row.rate) }],
      }),
    div(
      "card list",
      errorNotice(error),
      data
        ? rows.length === 0
          ? none
          : dataTable("Offset history", columns, rows.toReversed())
        : !error && placeholder(),
      commandLine(moldau("groups history", [id])),
    ),
  );
}

/** @type {Record<string, import("preact").FunctionComponent<TabProps>>} */
const TABS = { lag: Lag, members: Members, rebalances: Rebalances, history: History, "dead-letters": DeadLetters };

/** @type {Record<string, string>} */
const TAB_LABELS = { history: "Offset history", "dead-letters": "Dead letters" };

/**
 * @param {Api.GroupDetail} group
 * @param {string} tab
 * @param {import("../lib/permissions.js").May} may
 */
function content(group, tab, may) {
  const { summary } = group;
  const keys = Object.keys(TABS)
    .filter((key) => key !== (summary.type === "share" ? "history" : "dead-letters"))
    .filter((key) => key !== "dead-letters" || may("GET /groups/{group}/dead-letters"));
  return [
    group.expiringOffsets > 0 &&
      notice(
        "warning",
        `${plural(group.expiringOffsets, "offset")} of this group will expire, the first in ${duration(group.offsetsExpireInMs)}. A commit renews an offset.`,
      ),
    stats([
      ["Lag", count(summary.lagRecords), "records"],
      ["Time lag", lagTime(summary.lagSeconds)],
      ["Members", count(summary.members)],
      ["Coordinator", summary.coordinator === null ? "None" : `Node ${summary.coordinator}`],
    ]),
    tabs(
      tab,
      keys.map((key) => [key, TAB_LABELS[key] ?? words(key), href("groups", summary.id, key)]),
    ),
    h((keys.includes(tab) && TABS[tab]) || Lag, { group }),
  ];
}

/** @param {{group: string, tab: string}} props */
export function GroupScreen({ group: id, tab }) {
  const { data: group, error } = useApi("GET /groups/{group}", { group: id }, 3000);
  const may = usePermissions({ group: id });
  const detail =
    group &&
    div(
      "badges",
      stateBadge(group.summary),
      `${words(group.summary.type)} group`,
      group.assignor && span(null, "· assignor ", text(group.assignor)),
    );
  return h(
    Fragment,
    null,
    h(
      PageHeader,
      { title: id, parent: ["Groups", href("groups")], detail },
      group &&
        may("POST /groups/{group}/offset-reset") &&
        action("Reset offsets", () => openDialog(ResetOffsetsDialog, { group }), { icon: "undo" }),
      group &&
        may("DELETE /groups/{group}") &&
        action("Delete", () => openDialog(DeleteGroupDialog, { group }), { icon: "trash", style: "danger" }),
    ),
    errorNotice(error),
    group && may.isKnown ? content(group, tab, may) : !error && placeholder(),
  );
}

import { Fragment, h } from "preact";
import { call } from "../lib/api.js";
import { a, dd, div, dl, dt, h2, h3, header, li, p, section, span, strong, ul } from "../lib/dom.js";
import { byteRate, bytes, count, duration, plural, words } from "../lib/format.js";
import { useApi } from "../lib/hooks.js";
import { permitted } from "../lib/permissions.js";
import { href } from "../lib/router.js";
import { ActionDialog, openDialog, toast } from "../ui/overlays.js";
import {
  action,
  badge,
  commandLine,
  errorNotice,
  meter,
  notice,
  PageHeader,
  placeholder,
  stats,
  titled,
  unavailableNotice,
} from "../ui/parts.js";
import { dataTable } from "../ui/table.js";
import { escaped, mono, muted, text, topicLink } from "../ui/text.js";
import { HeaviestClients } from "./client-usage.js";
import { Links } from "./links.js";
import { TrafficCharts } from "./traffic.js";

const REFRESH_MS = 2000;
const BACKGROUND_ROWS = 10;

/**
 * @param {Api.Problem[]} problems
 * @param {boolean} stale
 */
function health(problems, stale) {
  if (problems.length === 0 && stale) {
    return notice("info", strong(null, "The cluster's health is unknown. "), "The figures below are not current.");
  }
  if (problems.length === 0) {
    return notice("ok", strong(null, "The cluster is healthy. "), "No node, disk or partition needs attention.");
  }
  return ul(
    { class: "problems", "aria-label": "Problems" },
    // The problem of a node describes the replicas that it takes out of sync.
    problems
      .filter(({ kind, node }) => kind !== "under_replicated" || node === null)
      .map(({ severity, message, topic, group }) =>
        li(
          null,
          notice(
            severity,
            strong(null, `${words(severity)}: `),
            escaped(message),
            " ",
            topic !== null && a({ href: href("topics", topic) }, "Open the topic"),
            group !== null && a({ href: href("groups", group) }, "Open the group"),
          ),
        ),
      ),
  );
}

/** @param {Api.Disk} disk */
function diskUsage({ directory, online, full, totalBytes, freeBytes, minFreeBytes, syncMs }) {
  const tone = freeBytes < 2 * minFreeBytes ? "warning" : "info";
  const state = online ? `${bytes(freeBytes)} free` : badge("Offline", "critical");
  return div(
    "disk",
    div(
      "disk-label",
      span({ class: "disk-path mono", title: directory }, text(directory)),
      span("nowrap", full && badge("Full", "critical"), " ", state),
    ),
    online && totalBytes !== null && meter(1 - freeBytes / totalBytes, full ? "critical" : tone),
    online && div("disk-label", span("muted", "Sync time"), span("nowrap", duration(syncMs))),
  );
}

/**
 * @param {Api.NodeSummary} node
 * @param {Api.Overview} overview
 */
function nodeCard(node, overview) {
  /** @type {Record<Api.NodeSummary["state"], import("../ui/parts.js").Tone>} */
  const tones = { active: "ok", shutting_down: "warning", fenced: "critical" };
  const figures = [
    ["Leaders", count(node.leaders)],
    ["Replicas", count(node.replicas)],
    ["Connections", count(node.connections)],
    ["In", byteRate(node.traffic?.bytesInPerSecond ?? null)],
    ["Out", byteRate(node.traffic?.bytesOutPerSecond ?? null)],
    ["Fetch p99", duration(node.traffic?.fetchP99Ms ?? null)],
  ];
  const missing = overview.unavailableNodes.find((each) => each.node === node.id);
  const isImpaired = overview.problems.some((each) => each.kind === "node_impaired" && each.node === node.id);
  const state =
    missing && node.state !== "fenced"
      ? badge("No response", "warning")
      : badge(node.state === "fenced" ? "Offline" : words(node.state), tones[node.state]);
  return section(
    `card node ${node.state}`,
    header(
      null,
      h3(null, `Node ${node.id}`),
      node.id === overview.controller && badge("Controller", "info"),
      isImpaired && badge("Impaired", "critical"),
      !node.voter && badge("Observer"),
      !node.broker && badge("No partitions"),
      node.rack !== null && badge(text(node.rack)),
      span("node-state", state),
    ),
    div(
      "muted mono",
      node.listeners.map((listener) => div(null, text(listener))),
    ),
    dl(
      "figures",
      figures.map(([label, value]) => div(null, dt(null, label), dd(null, value))),
    ),
    node.disks.map(diskUsage),
    missing && muted(escaped(missing.reason)),
  );
}

/** @param {{paused: boolean}} props the state to change to */
function BalancerDialog({ paused }) {
  const run = async () => {
    await call("PUT /balancer", { paused });
    toast(paused ? "Paused the balancer." : "Resumed the balancer.");
  };
  const submit = paused ? "Pause" : "Resume";
  return h(
    ActionDialog,
    { title: `${submit} the balancer`, submit, command: `moldau balance ${submit.toLowerCase()}`, run },
    p(null, "A paused balancer starts no new moves."),
  );
}

function Balancer() {
  const { data } = useApi("GET /balancer", {});
  if (!data || data.state === "disabled" || data.state === "unavailable") {
    return null;
  }
  const isPaused = data.state === "paused";
  const remaining = data.runningMoves + data.plannedMoves;
  return section(
    "card balancer",
    h2(null, "Balancer"),
    badge(words(data.state), isPaused || data.blockedMoves > 0 ? "warning" : "info"),
    span(
      "balancer-detail muted",
      escaped(data.detail),
      remaining > 0 && ` ${plural(remaining, "move")} with ${bytes(data.remainingBytes)} remaining.`,
    ),
    permitted(
      "PUT /balancer",
      {},
      action(isPaused ? "Resume" : "Pause", () => openDialog(BalancerDialog, { paused: !isPaused }), {
        icon: isPaused ? "play" : "pause",
        style: "small",
      }),
    ),
  );
}

function Moves() {
  const { data } = useApi("GET /moves", { limit: BACKGROUND_ROWS });
  /** @type {import("../ui/table.js").Column<Api.Move>[]} */
  const columns = [
    { label: "Topic", cell: (move) => topicLink(move.topic) },
    { label: "Partition", style: "number", cell: (move) => move.partition },
    { label: "From nodes", style: "optional", cell: (move) => move.removing.join(", ") },
    { label: "To nodes", cell: (move) => move.adding.join(", ") },
    { label: "Copied", style: "number", cell: (move) => `${bytes(move.copiedBytes)} of ${bytes(move.sizeBytes)}` },
    { label: "Progress", style: "optional", cell: (move) => meter((move.copiedBytes ?? 0) / (move.sizeBytes || 1)) },
  ];
  return data?.total
    ? titled(
        plural(data.total, "running move"),
        div("card list", unavailableNotice(data.unavailableNodes), dataTable("Moves", columns, data.items)),
      )
    : null;
}

/**
 * @param {Api.Overview} overview
 * @param {boolean} stale
 */
function content(overview, stale) {
  const silent = overview.unavailableNodes.map(({ node }) => node);
  const active = overview.nodes.filter((node) => node.state === "active" && !silent.includes(node.id)).length;
  return h(
    Fragment,
    null,
    health(overview.problems, stale),
    stats([
      ["Active nodes", active, `of ${overview.nodes.length}`],
      ["Controller", overview.controller === null ? "None" : `Node ${overview.controller}`],
      ["Topics", a({ href: href("topics") }, count(overview.topics)), plural(overview.partitions, "partition")],
      ["Groups", a({ href: href("groups") }, count(overview.groups))],
    ]),
    overview.lastBackupMs !== null &&
      p(
        "muted",
        `The last complete backup began ${duration(Math.max(0, overview.nowMs - overview.lastBackupMs))} ago.`,
      ),
    h(TrafficCharts, null),
    titled(
      "Nodes",
      div(
        "nodes",
        overview.nodes.map((node) => nodeCard(node, overview)),
      ),
    ),
    overview.nodes.length > 1 && h(Balancer, null),
    h(HeaviestClients, null),
    h(Moves, null),
    h(Links, null),
    commandLine("moldau top"),
  );
}

export function OverviewScreen() {
  const { data, error, stale } = useApi("GET /cluster", {}, REFRESH_MS);
  const detail = data && span(null, "Cluster ", mono(data.clusterId), ` · served by node ${data.node}`);
  return h(
    Fragment,
    null,
    h(PageHeader, { title: "Overview", detail }),
    errorNotice(error),
    data ? content(data, stale) : !error && placeholder(),
  );
}

// The clients that use the most thread time and memory of a node.
import { div } from "../lib/dom.js";
import { bytes, compact, count, percent } from "../lib/format.js";
import { useApi } from "../lib/hooks.js";
import { emptyState, titled, unavailableNotice } from "../ui/parts.js";
import { dataTable, serverList } from "../ui/table.js";
import { mono, text } from "../ui/text.js";

/** The number of clients that the overview shows for their time, and again for their memory. */
const OVERVIEW_CLIENTS = 3;

/** More than all nodes report, so that one response has the heaviest by either measure. */
const ALL_CLIENTS = 100_000;

/** @type {import("../ui/table.js").Column<Api.ClientUsage>[]} */
const COLUMNS = [
  {
    label: "Client ID",
    sort: "clientId",
    cell: (client) => [
      div("name", text(client.clientId)),
      div("muted", text(client.principal), " · ", mono(client.host)),
    ],
  },
  { label: "Node", sort: "node", style: "number optional", cell: (client) => client.node },
  { label: "Connections", sort: "connections", style: "number optional", cell: (client) => count(client.connections) },
  {
    label: "Requests/s",
    sort: "requestsPerSecond",
    style: "number optional",
    cell: (client) => compact(client.requestsPerSecond),
  },
  { label: "Thread time", sort: "threadPercent", style: "number", cell: (client) => percent(client.threadPercent) },
  {
    label: "Share of all clients",
    sort: "sharePercent",
    style: "number optional",
    cell: (client) => percent(client.sharePercent),
  },
  { label: "Memory", sort: "memoryBytes", style: "number", cell: (client) => bytes(client.memoryBytes) },
];

export function clientUsage() {
  return serverList("GET /clients/usage", {
    name: "heaviest clients",
    request: {},
    order: { sort: "threadPercent", descending: true },
    columns: COLUMNS,
    empty: emptyState("No client is connected"),
    command: "moldau top",
  });
}

export function HeaviestClients() {
  const { data } = useApi("GET /clients/usage", { limit: ALL_CLIENTS });
  if (!data?.total) {
    return null;
  }
  const byMemory = data.items.filter((client) => client.memoryBytes > 0).sort((a, b) => b.memoryBytes - a.memoryBytes);
  const heaviest = new Set([...data.items.slice(0, OVERVIEW_CLIENTS), ...byMemory.slice(0, OVERVIEW_CLIENTS)]);
  return titled(
    "Heaviest clients",
    div("card list", unavailableNotice(data.unavailableNodes), dataTable("Heaviest clients", COLUMNS, [...heaviest])),
  );
}

import { Fragment, h } from "preact";
import { div, p, span } from "../lib/dom.js";
import { byteRate, bytes, count, duration, pascalCase, words } from "../lib/format.js";
import { permitted, usePermissions } from "../lib/permissions.js";
import { href } from "../lib/router.js";
import { openDialog } from "../ui/overlays.js";
import { action, badge, emptyState, iconAction, PageHeader, tabs } from "../ui/parts.js";
import { serverList } from "../ui/table.js";
import { ago, mono, muted, text, topicLink } from "../ui/text.js";
import { AbortTransactionDialog, DeleteUserDialog, PasswordDialog, QUOTAS, QuotaDialog } from "./access-dialogs.js";
import { CreateAclDialog, DeleteAclDialog, ExplainDialog, resourceOf } from "./acl-dialogs.js";
import { clientUsage } from "./client-usage.js";

function users() {
  return serverList("GET /users", {
    name: "users",
    request: {},
    columns: [
      {
        label: "User",
        sort: "name",
        style: "wide",
        cell: (user) => div("badges", span("name", text(user.name)), user.admin && badge("Admin", "info")),
      },
      { label: "Mechanisms", style: "optional nowrap", cell: (user) => muted(user.mechanisms.join(", ")) },
      {
        label: "Actions",
        style: "row-actions",
        cell: ({ name }) => [
          permitted(
            "PUT /users/{user}",
            {},
            iconAction("edit", `Change the password of ${name}`, () => openDialog(PasswordDialog, { user: name })),
          ),
          permitted(
            "DELETE /users/{user}",
            {},
            iconAction("trash", `Delete ${name}`, () => openDialog(DeleteUserDialog, { user: name })),
          ),
        ],
      },
    ],
    empty: emptyState(
      "No SCRAM users",
      p(null, "Users with certificates, tokens or Kerberos are not stored in the cluster."),
    ),
    command: "moldau users list",
  });
}

function acls() {
  return serverList("GET /acls", {
    name: "ACLs",
    request: {},
    columns: [
      { label: "Principal", sort: "principal", cell: (acl) => span("name", text(acl.principal)) },
      {
        label: "Permission",
        sort: "permission",
        cell: (acl) => badge(words(acl.permission), acl.permission === "allow" ? "ok" : "critical"),
      },
      { label: "Operation", sort: "operation", cell: (acl) => pascalCase(acl.operation) },
      { label: "Resource", sort: "resourceName", cell: resourceOf },
      {
        label: "Host",
        sort: "host",
        style: "optional",
        cell: (acl) => (acl.host === "*" ? muted("Any") : mono(acl.host)),
      },
      {
        label: "Actions",
        style: "row-actions",
        cell: (acl) =>
          permitted(
            "DELETE /acls",
            {},
            iconAction("trash", `Delete the ACL of ${acl.principal}`, () => openDialog(DeleteAclDialog, { acl })),
          ),
      },
    ],
    empty: emptyState("No ACLs"),
    command: "moldau acls list",
  });
}

function denials() {
  return serverList("GET /acls/denials", {
    name: "denials",
    request: {},
    columns: [
      {
        label: "Principal",
        sort: "principal",
        cell: (denial) => [
          div("name", text(denial.principal)),
          div("muted", text(denial.clientId), " · ", mono(denial.host)),
        ],
      },
      {
        label: "Operation",
        sort: "operation",
        cell: (denial) => [div(null, pascalCase(denial.operation)), div("muted", denial.request)],
      },
      { label: "Resource", sort: "resourceName", cell: resourceOf },
      { label: "Reason", style: "optional", cell: (denial) => muted(text(denial.reason)) },
      { label: "Count", sort: "count", style: "number optional", cell: (denial) => count(denial.count) },
      { label: "Last", sort: "lastAtMs", style: "number optional", cell: (denial) => ago(denial.lastAtMs) },
      {
        label: "Actions",
        style: "row-actions",
        cell: (denial) => [
          action("Explain", () => openDialog(ExplainDialog, { initial: denial }), { style: "small" }),
          permitted(
            "POST /acls",
            {},
            action("Allow", () => openDialog(CreateAclDialog, { initial: denial }), { style: "small" }),
          ),
        ],
      },
    ],
    empty: emptyState("No recent denials"),
    command: "moldau acls denials",
  });
}

/** @param {string | null} name */
function entityName(name) {
  return name === "" ? badge("Default") : span(name === null ? null : "name", text(name));
}

function quotas() {
  return serverList("GET /quotas", {
    name: "quotas",
    request: {},
    columns: [
      { label: "User", sort: "user", cell: (quota) => entityName(quota.user) },
      { label: "Client ID", sort: "clientId", cell: (quota) => entityName(quota.clientId) },
      { label: "IP address", sort: "ip", cell: (quota) => entityName(quota.ip) },
      {
        label: "Limits",
        cell: (quota) =>
          QUOTAS.map(([name, label, unit]) => {
            const value = quota.values[name];
            return (
              value !== undefined &&
              div("nowrap", muted(`${label} `), unit === "bytes/s" ? byteRate(value) : `${count(value)} ${unit}`)
            );
          }),
      },
      {
        label: "Actions",
        style: "row-actions",
        cell: (quota) =>
          permitted(
            "PATCH /quotas",
            {},
            iconAction("edit", "Edit the quotas", () => openDialog(QuotaDialog, { quota })),
          ),
      },
    ],
    empty: emptyState("No quotas", p(null, "A quota limits the rate of a user, a client ID or an IP address.")),
  });
}

function clients() {
  return serverList("GET /clients", {
    name: "clients",
    request: {},
    order: { sort: "requests", descending: true },
    columns: [
      {
        label: "Client ID",
        sort: "clientId",
        cell: (client) => [
          div("name", text(client.clientId)),
          client.clientMetrics && div("muted", text(client.clientMetrics)),
        ],
      },
      { label: "Principal", sort: "principal", cell: (client) => text(client.principal) },
      { label: "Address", sort: "address", style: "optional nowrap", cell: (client) => mono(client.address) },
      {
        label: "Library",
        sort: "library",
        style: "optional",
        cell: (client) => muted(text(`${client.library} ${client.version}`.trim())),
      },
      { label: "Node", sort: "node", style: "number optional", cell: (client) => client.node },
      { label: "Requests", sort: "requests", style: "number", cell: (client) => count(client.requests) },
      {
        label: "Received",
        sort: "receivedBytes",
        style: "number optional",
        cell: (client) => bytes(client.receivedBytes),
      },
      { label: "Sent", sort: "sentBytes", style: "number optional", cell: (client) => bytes(client.sentBytes) },
    ],
    empty: emptyState("No client is connected"),
    command: "moldau clients",
  });
}

function transactions() {
  return serverList("GET /transactions", {
    name: "transactions",
    request: {},
    columns: [
      { label: "Transactional ID", sort: "transactionalId", cell: (each) => span("name", text(each.transactionalId)) },
      { label: "Producer ID", sort: "producerId", style: "optional", cell: (each) => mono(each.producerId) },
      { label: "Started", sort: "startedAtMs", cell: (each) => ago(each.startedAtMs) },
      { label: "Timeout", sort: "timeoutMs", style: "optional nowrap", cell: (each) => duration(each.timeoutMs) },
      { label: "Topics", style: "optional", cell: (each) => div("badges", each.topics.map(topicLink)) },
      { label: "Partitions", sort: "partitions", style: "number optional", cell: (each) => count(each.partitions) },
      {
        label: "Actions",
        style: "row-actions",
        cell: (each) =>
          permitted(
            "DELETE /transactions/{transactionalId}",
            { transactionalId: each.transactionalId },
            action(
              "Abort",
              () => openDialog(AbortTransactionDialog, { id: each.transactionalId, startedAtMs: each.startedAtMs }),
              { style: "small" },
            ),
          ),
      },
    ],
    empty: emptyState("No open transactions"),
    command: "moldau transactions list --open",
  });
}

/** @typedef {import("../lib/dom.js").Children} Children */

const PRIMARY = /** @type {const} */ ({ icon: "plus", style: "primary" });

/** @type {[key: string, label: string, route: import("../lib/api.js").Route, list: () => Children, actions?: () => Children][]} */
const TABS = [
  [
    "users",
    "Users",
    "GET /users",
    users,
    () =>
      permitted(
        "PUT /users/{user}",
        {},
        action("Add user", () => openDialog(PasswordDialog, {}), PRIMARY),
      ),
  ],
  [
    "acls",
    "ACLs",
    "GET /acls",
    acls,
    () => [
      permitted(
        "GET /acls/explain",
        {},
        action("Explain access", () => openDialog(ExplainDialog, {}), { icon: "search" }),
      ),
      permitted(
        "POST /acls",
        {},
        action("Add ACL", () => openDialog(CreateAclDialog, {}), PRIMARY),
      ),
    ],
  ],
  ["denials", "Denials", "GET /acls/denials", denials],
  [
    "quotas",
    "Quotas",
    "GET /quotas",
    quotas,
    () =>
      permitted(
        "PATCH /quotas",
        {},
        action("Set quota", () => openDialog(QuotaDialog, {}), PRIMARY),
      ),
  ],
  ["clients", "Clients", "GET /clients", clients],
  ["usage", "Usage", "GET /clients/usage", clientUsage],
  ["transactions", "Transactions", "GET /transactions", transactions],
];

/** @param {{tab: string | undefined}} props */
export function AccessScreen({ tab }) {
  const may = usePermissions();
  const offered = TABS.filter(([, , route]) => may(route));
  const [current = "", , , list, actions] = TABS.find(([key]) => key === tab) ?? offered[0] ?? [];
  return h(
    Fragment,
    null,
    h(PageHeader, { title: "Access" }, actions?.()),
    tabs(
      current,
      offered.map(([key, label]) => [key, label, href("access", key)]),
    ),
    list?.(),
  );
}

import { h } from "preact";
import { useState } from "preact/hooks";
import { call } from "../lib/api.js";
import { div, p, strong } from "../lib/dom.js";
import { byteRate } from "../lib/format.js";
import { useFields } from "../lib/hooks.js";
import { moldau } from "../lib/shell.js";
import { checkbox, selectField, textField } from "../ui/fields.js";
import { ActionDialog, toast } from "../ui/overlays.js";
import { text } from "../ui/text.js";

/** @type {[name: string, label: string, unit: string][]} */
export const QUOTAS = [
  ["producer_byte_rate", "Produce", "bytes/s"],
  ["consumer_byte_rate", "Fetch", "bytes/s"],
  ["request_percentage", "Request time", "% of a thread"],
  ["controller_mutation_rate", "Partition changes", "per second"],
  ["connection_creation_rate", "New connections", "per second"],
];

/** @type {import("../ui/fields.js").Choices} */
const ENTITIES = [
  ["user", "A user"],
  ["clientId", "A client ID"],
  ["user,clientId", "A client ID of a user"],
  ["ip", "An IP address"],
];

/** The label and the name in the command's options of each component of a quota entity. */
const COMPONENTS = /** @type {const} */ ([
  ["user", "User", "user"],
  ["clientId", "Client ID", "client-id"],
  ["ip", "IP address", "ip"],
]);

/** @param {{user?: string}} props without `user`, the dialog adds one */
export function PasswordDialog({ user: existing }) {
  const [{ user, password }, bind] = useFields({ user: existing ?? "", password: "" });
  const run = async () => {
    // The route both adds a user and changes a password.
    const exists = (await call("GET /users", { search: user, limit: 10_000 })).items.some(({ name }) => name === user);
    if (exists && existing === undefined) {
      throw new Error(`The user ${user} exists. Change the password from the list instead.`);
    }
    if (!exists && existing !== undefined) {
      throw new Error(`The user ${user} has been deleted, so nothing was changed.`);
    }
    await call("PUT /users/{user}", { user, password, keepMechanisms: true });
    toast(existing === undefined ? `Added ${user}.` : `Changed the password of ${user}.`);
  };
  const labels =
    existing === undefined
      ? { title: "Add a user", submit: "Add" }
      : { title: "Change the password", submit: "Change" };
  return h(
    ActionDialog,
    { ...labels, command: moldau(existing === undefined ? "users add" : "users password", [user || "NAME"]), run },
    textField("User", bind("user"), { required: true, disabled: existing !== undefined }),
    textField("Password", bind("password"), {
      type: "password",
      required: true,
      autocomplete: "new-password",
      hint:
        existing === undefined ? "Stored for SCRAM-SHA-256 and SCRAM-SHA-512." : "Stored for the user's mechanisms.",
    }),
  );
}

/** @param {{user: string}} props */
export function DeleteUserDialog({ user }) {
  const [keepAcls, setKeepAcls] = useState(false);
  const run = async () => {
    await call("DELETE /users/{user}", { user, keepAcls });
    toast(`Deleted ${user}.`);
  };
  const command = moldau("users remove", [user], { "--keep-acls": keepAcls });
  return h(
    ActionDialog,
    { title: "Delete the user", submit: "Delete", confirm: user, command, run },
    p(
      null,
      strong(null, text(user)),
      " can no longer authenticate. Its Allow ACLs are deleted too, unless allow.everyone.if.no.acl.found is true. Its Deny ACLs and quotas remain.",
    ),
    checkbox("Keep the ACLs, for another credential or a later user of this name", keepAcls, setKeepAcls),
  );
}

/** @param {{quota?: Api.Quota}} props without `quota`, the user selects the entity */
export function QuotaDialog({ quota }) {
  const [fields, bind] = useFields(
    /** @type {Record<string, string>} */ ({
      entity: quota ? COMPONENTS.flatMap(([key]) => (quota[key] === null ? [] : [key])).join(",") : "user",
      ...Object.fromEntries(COMPONENTS.map(([key]) => [key, quota?.[key] ?? ""])),
      ...Object.fromEntries(QUOTAS.map(([name]) => [name, String(quota?.values[name] ?? "")])),
    }),
  );
  const components = COMPONENTS.filter(([key]) => fields.entity?.split(",").includes(key));
  const applicable = QUOTAS.filter(([name]) => (name === "connection_creation_rate") === (fields.entity === "ip"));
  const set = applicable.flatMap(([name]) =>
    fields[name] ? [/** @type {const} */ ([name, Number(fields[name])])] : [],
  );
  const reset = Object.keys(quota?.values ?? {}).filter((name) => !fields[name]);
  const run = async () => {
    await call("PATCH /quotas", {
      ...Object.fromEntries(components.map(([key]) => [key, fields[key]])),
      set: Object.fromEntries(set),
      reset,
    });
    toast(set.length > 0 ? "Saved the quotas." : "Removed the quotas.");
  };
  const entity = Object.fromEntries(
    components.map(([key, , option]) =>
      fields[key] ? [`--for-${option}`, fields[key]] : [`--for-default-${option}`, true],
    ),
  );
  const command = [
    set.length > 0 &&
      moldau(
        "quotas set",
        set.map((pair) => pair.join("=")),
        entity,
      ),
    reset.length > 0 && moldau("quotas delete", reset, entity),
  ];
  return h(
    ActionDialog,
    {
      title: quota ? "Edit the quotas" : "Set a quota",
      submit: "Save",
      disabled: set.length + reset.length === 0,
      command: command.filter(Boolean).join(" && "),
      run,
    },
    !quota && selectField("Applies to", bind("entity"), ENTITIES),
    div(
      "field-row",
      components.map(([key, label]) =>
        textField(label, bind(key), { placeholder: "Default for all", disabled: Boolean(quota) }),
      ),
    ),
    div(
      "field-row",
      applicable.map(([name, label, unit]) =>
        textField(label, bind(name), {
          pattern: "\\d+(\\.\\d+)?",
          placeholder: "No limit",
          hint: unit === "bytes/s" && Number(fields[name]) > 0 ? byteRate(Number(fields[name])) : unit,
        }),
      ),
    ),
  );
}

/** @param {{id: string, startedAtMs: number}} props */
export function AbortTransactionDialog({ id, startedAtMs }) {
  const run = async () => {
    await call("DELETE /transactions/{transactionalId}", { transactionalId: id, startedAtMs });
    toast(`Aborted the transaction of ${id}.`);
  };
  return h(
    ActionDialog,
    { title: "Abort the transaction", submit: "Abort", confirm: id, command: moldau("transactions abort", [id]), run },
    p(
      null,
      "This aborts the open transaction of ",
      strong(null, text(id)),
      " and fences its producer, which must then be restarted.",
    ),
  );
}

import { h } from "preact";
import { call } from "../lib/api.js";
import { div, h2, header, p, span, strong } from "../lib/dom.js";
import { pascalCase, words } from "../lib/format.js";
import { useApi, useDebounced, useFields } from "../lib/hooks.js";
import { moldau } from "../lib/shell.js";
import { selectField, textField } from "../ui/fields.js";
import { ActionDialog, closeDialog, Modal, toast } from "../ui/overlays.js";
import { badge, commandLine, errorNotice, iconAction, notice } from "../ui/parts.js";
import { escaped, mono, muted, text } from "../ui/text.js";

/** @typedef {Pick<Api.AclEntry, "principal" | "host" | "operation" | "resourceType" | "resourceName">} Access */

/**
 * The command line option and the operations of each resource type.
 * @type {Record<string, {option: string, operations: string}>}
 */
const RESOURCES = {
  topic: {
    option: "--topic",
    operations: "read write describe create delete alter describe_configs alter_configs all",
  },
  group: { option: "--group", operations: "read describe delete describe_configs alter_configs all" },
  transactional_id: { option: "--transactional-id", operations: "write describe all" },
  cluster: {
    option: "--cluster",
    operations: "describe alter create describe_configs alter_configs cluster_action idempotent_write all",
  },
  delegation_token: { option: "--delegation-token", operations: "describe all" },
  user: { option: "--user-principal", operations: "create_tokens describe_tokens all" },
};

/** @param {Pick<Api.AclEntry, "resourceType" | "resourceName"> & {patternType?: string}} resource */
export function resourceOf({ resourceType, resourceName, patternType }) {
  return span(
    "badges",
    muted(words(resourceType)),
    resourceType !== "cluster" && mono(resourceName),
    patternType === "prefixed" && badge("Prefix"),
  );
}

/**
 * @param {string} name
 * @param {Access & {patternType?: string}} access
 */
function aclCommand(name, { principal, host, operation, resourceType, resourceName, patternType }) {
  return moldau(`acls ${name}`, [], {
    "--principal": principal,
    "--operation": pascalCase(operation),
    [RESOURCES[resourceType]?.option ?? ""]: resourceType === "cluster" || resourceName || "NAME",
    "--prefixed": patternType === "prefixed",
    "--host": host === "*" ? null : host,
  });
}

/**
 * The fields that the dialogs for creating and explaining share.
 * @param {Partial<Access>} initial
 */
function useAccessFields({ principal = "", host = "", operation = "read", resourceType = "topic", resourceName = "" }) {
  const [fields, bind] = useFields({
    principal,
    host,
    operation: String(operation),
    resourceType: String(resourceType),
    resourceName,
  });
  const operations = RESOURCES[fields.resourceType]?.operations.split(" ") ?? [];
  const isCluster = fields.resourceType === "cluster";
  const access = /** @type {Access} */ ({
    principal: fields.principal.includes(":") ? fields.principal : `User:${fields.principal}`,
    host: fields.host || "*",
    operation: operations.includes(fields.operation) ? fields.operation : operations[0],
    resourceType: fields.resourceType,
    resourceName: isCluster ? "kafka-cluster" : fields.resourceName,
  });
  const controls = [
    div(
      "field-row",
      textField("Principal", bind("principal"), { required: true, placeholder: "User:name" }),
      textField("Host", bind("host"), { placeholder: "Any" }),
    ),
    div(
      "field-row",
      selectField(
        "Resource type",
        bind("resourceType"),
        Object.keys(RESOURCES).map((key) => [key, words(key)]),
      ),
      textField(
        "Resource name",
        { ...bind("resourceName"), value: access.resourceName },
        { required: true, disabled: isCluster },
      ),
    ),
    selectField(
      "Operation",
      { ...bind("operation"), value: access.operation },
      operations.map((key) => [key, pascalCase(key)]),
    ),
  ];
  return { access, controls, isComplete: fields.principal !== "" && access.resourceName !== "" };
}

/** @param {{initial?: Access}} props */
export function CreateAclDialog({ initial }) {
  const { access, controls } = useAccessFields({ ...initial, host: "" });
  const [fields, bind] = useFields({ permission: "allow", patternType: "literal" });
  const acl = /** @type {Api.AclEntry} */ ({ ...access, ...fields });
  const run = async () => {
    await call("POST /acls", acl);
    toast(`Added the ACL for ${acl.principal}.`);
  };
  return h(
    ActionDialog,
    { title: "Add an ACL", submit: "Add", command: aclCommand(acl.permission, acl), run },
    controls,
    div(
      "field-row",
      selectField("Permission", bind("permission"), [
        ["allow", "Allow"],
        ["deny", "Deny"],
      ]),
      selectField("Match", bind("patternType"), [
        ["literal", "The whole name, or * for all"],
        ["prefixed", "The start of the name"],
      ]),
    ),
  );
}

/** @param {Api.AclEntry} acl */
function describeAcl(acl) {
  return p(
    "badges",
    strong(null, text(acl.principal)),
    `${acl.permission === "allow" ? "is allowed" : "is denied"} ${pascalCase(acl.operation)} on`,
    resourceOf(acl),
    acl.host !== "*" && ["from", mono(acl.host)],
  );
}

/** @param {{acl: Api.AclEntry}} props */
export function DeleteAclDialog({ acl }) {
  const { data } = useApi("GET /acls", { search: acl.principal, limit: 100_000 });
  const command = aclCommand("remove", acl);
  const opposite = data?.items.find(
    (each) => each.permission !== acl.permission && aclCommand("remove", each) === command,
  );
  const run = async () => {
    await call("DELETE /acls", acl);
    toast(`Deleted the ACL of ${acl.principal}.`);
  };
  return h(
    ActionDialog,
    {
      title: "Delete the ACL",
      submit: "Delete",
      confirm: acl.principal,
      command: data && !opposite ? command : null,
      run,
    },
    describeAcl(acl),
    opposite &&
      notice(
        "info",
        `The ACL with the permission ${words(opposite.permission)} for the same access remains. "moldau acls remove" would delete both.`,
      ),
  );
}

/** @param {{initial?: Access}} props */
export function ExplainDialog({ initial }) {
  const { access, controls, isComplete } = useAccessFields(initial ?? {});
  const request = useDebounced(
    JSON.stringify(isComplete ? { ...access, host: access.host === "*" ? null : access.host } : null),
  );
  const { data, error, stale } = useApi("GET /acls/explain", JSON.parse(request));
  const decision =
    data &&
    !stale &&
    notice(
      data.allowed ? "ok" : "critical",
      p(null, strong(null, data.allowed ? "Allowed. " : "Denied. "), escaped(data.reason)),
      data.acl && describeAcl(data.acl),
    );
  return h(
    Modal,
    { label: "Explain access" },
    header(null, h2(null, "Explain access"), iconAction("close", "Close", closeDialog)),
    div(
      "dialog-body",
      controls,
      div(
        { role: "status" },
        isComplete
          ? (errorNotice(error) ?? decision)
          : notice("info", "Enter a principal and a resource to see the decision."),
      ),
      commandLine(aclCommand("explain", access)),
    ),
  );
}

import { Fragment, h } from "preact";
import { useState } from "preact/hooks";
import { call } from "../lib/api.js";
import { div, p, span } from "../lib/dom.js";
import { useApi, useFields } from "../lib/hooks.js";
import { permitted, usePermissions } from "../lib/permissions.js";
import { href } from "../lib/router.js";
import { moldau } from "../lib/shell.js";
import { checkbox, textField } from "../ui/fields.js";
import { ActionDialog, openDialog, toast } from "../ui/overlays.js";
import { badge, emptyState, iconAction, notice, PageHeader, tabs } from "../ui/parts.js";
import { serverList } from "../ui/table.js";
import { mono, muted } from "../ui/text.js";
import { useSettingChange } from "./setting-change.js";
import { readableSetting, sourceBadge } from "./setting-values.js";

const NODES_REFRESH_MS = 30_000;

/**
 * Returns the source of the values that can be changed for a node, or with null for the cluster.
 * @param {number | null} node
 */
function dynamicSource(node) {
  return node === null ? "dynamic_default_broker_config" : "dynamic_broker_config";
}

/**
 * @param {string} verb
 * @param {number | null} node
 * @param {string[]} operands
 */
function configsCommand(verb, node, operands, options = {}) {
  return moldau(`configs ${verb} ${node === null ? "brokers" : `broker ${node}`}`, operands, options);
}

/** @param {{node: number | null, setting: Api.BrokerSetting}} props */
function EditDialog({ node, setting }) {
  const { name, sensitive } = setting;
  const [{ value }, bind] = useFields({ value: setting.value ?? setting.defaultValue ?? "" });
  const [reset, setReset] = useState(false);
  const change = useSettingChange({ node }, setting, reset ? null : value);
  const run = async () => {
    await call("PATCH /cluster/configs", { node, ...change.request });
    toast(`${reset ? "Reset" : "Changed"} ${name}.`);
  };
  const set = sensitive
    ? `${configsCommand("set", node, [`${name}=`])}"$SECRET"`
    : configsCommand("set", node, [`${name}=${value}`]);
  return h(
    ActionDialog,
    {
      title: name,
      submit: "Save",
      command: reset ? configsCommand("delete", node, [name]) : set,
      run,
      ...change.dialog,
    },
    setting.documentation && p("muted", setting.documentation),
    textField(
      "Value",
      bind("value"),
      sensitive
        ? {
            type: "password",
            autocomplete: "new-password",
            required: true,
            disabled: reset,
            hint: "The value is never shown. The command takes it from the variable SECRET.",
          }
        : { disabled: reset, hint: change.hint },
    ),
    setting.synonyms.some((each) => each.name === name && each.source === dynamicSource(node)) &&
      checkbox("Remove the override", reset, setReset),
    change.preview,
    notice(
      "info",
      node === null
        ? "The change applies at once to all nodes that have no dynamic value of their own."
        : `The change applies at once to node ${node}, where it overrides the cluster-wide value.`,
    ),
  );
}

/** @param {Api.BrokerSetting} setting */
function valueCell({ name, value, sensitive, source }) {
  return sensitive && source !== null && source !== "default_config"
    ? badge("Hidden")
    : div("badges", mono(value), muted(readableSetting(name, value)));
}

/** @param {{node: number | null}} props */
function SettingList({ node }) {
  const [changed, setChanged] = useState(false);
  return serverList("GET /cluster/configs", {
    name: "settings",
    request: { node, changed },
    order: { sort: "name", descending: false },
    filters: checkbox("Only those that are set", changed, setChanged),
    columns: [
      {
        label: "Name",
        sort: "name",
        cell: (each) => span({ title: each.documentation ?? undefined }, mono(each.name)),
      },
      { label: "Value", cell: valueCell },
      { label: "Default", style: "optional", cell: (each) => muted(mono(each.defaultValue)) },
      {
        label: "Source",
        sort: "source",
        style: "optional nowrap",
        cell: ({ source }) => (source === null ? muted("Not set") : sourceBadge(source, dynamicSource(node))),
      },
      {
        label: "Actions",
        style: "row-actions",
        cell: (setting) =>
          permitted(
            "PATCH /cluster/configs",
            {},
            iconAction(
              setting.readOnly ? "lock" : "edit",
              setting.readOnly ? `${setting.name} cannot be changed here` : `Edit ${setting.name}`,
              () => openDialog(EditDialog, { node, setting }),
              setting.readOnly,
            ),
          ),
      },
    ],
    empty: emptyState("No setting is set here"),
    command: configsCommand("describe", node, [], { "--all": node !== null && !changed }),
  });
}

/** @param {{node: string}} props `node` is empty for the whole cluster */
export function BrokerSettingsScreen({ node }) {
  const id = /^\d+$/.test(node) ? Number(node) : null;
  const may = usePermissions();
  const ids =
    useApi("GET /cluster", may("GET /cluster") ? {} : null, NODES_REFRESH_MS).data?.nodes.map((each) => each.id) ??
    (id === null ? [] : [id]);
  const detail =
    id === null
      ? "The settings that can be changed for all nodes. Where one is not set, a node uses its file or the default."
      : `The values in effect on node ${id}. A locked setting is changed in the node's file, with a restart.`;
  return h(
    Fragment,
    null,
    h(PageHeader, { title: "Broker settings", detail }),
    tabs(String(id), [
      ["null", "Cluster-wide", href("settings")],
      ...ids.map(
        (each) => /** @type {[string, string, string]} */ ([String(each), `Node ${each}`, href("settings", each)]),
      ),
    ]),
    h(SettingList, { key: id, node: id }),
  );
}

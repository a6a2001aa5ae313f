import { h } from "preact";
import { useState } from "preact/hooks";
import { call } from "../lib/api.js";
import { div, p, strong } from "../lib/dom.js";
import { bytes, duration, plural } from "../lib/format.js";
import { useApi, useFields } from "../lib/hooks.js";
import { usePermissions } from "../lib/permissions.js";
import { navigate } from "../lib/router.js";
import { moldau } from "../lib/shell.js";
import { checkbox, optionalNumber, parsePairs, selectField, textField } from "../ui/fields.js";
import { ActionDialog, openDialog, toast } from "../ui/overlays.js";
import { errorNotice, notice } from "../ui/parts.js";
import { text } from "../ui/text.js";
import { useSettingChange } from "./setting-change.js";
import { readableSetting } from "./setting-values.js";

/** @param {[string, string]} setting */
function meaning([name, value]) {
  const readable = readableSetting(name, value.trim());
  return readable && div(null, text(name), " is ", strong(null, readable), ".");
}

export function CreateTopicDialog() {
  const [{ name, partitions, replicas, settings }, bind] = useFields({
    name: "",
    partitions: "",
    replicas: "",
    settings: "",
  });
  const configs = parsePairs(settings);
  const run = async () => {
    await call("POST /topics", {
      name,
      partitions: optionalNumber(partitions),
      replicationFactor: optionalNumber(replicas),
      configs: Object.fromEntries(configs),
    });
    toast(`Created ${name}.`);
    navigate("topics", name);
  };
  const command = moldau("topics create", [name || "NAME"], {
    "-p": partitions,
    "-r": replicas,
    "-c": configs.map((pair) => pair.join("=")),
  });
  return h(
    ActionDialog,
    { title: "Create a topic", submit: "Create", command, run },
    textField("Name", bind("name"), {
      required: true,
      pattern: "[A-Za-z0-9._\\-]{1,249}",
      hint: "Letters, digits, periods, underscores and hyphens.",
    }),
    div(
      "field-row",
      textField("Partitions", bind("partitions"), { type: "number", min: 1, placeholder: "Default" }),
      textField("Replication factor", bind("replicas"), { type: "number", min: 1, placeholder: "Default" }),
    ),
    textField("Settings", bind("settings"), {
      type: "lines",
      placeholder: "retention.ms=86400000",
      hint: ["One name=value per line. A duration or size can have a unit, as in 7d or 10GiB.", configs.map(meaning)],
    }),
  );
}

/** @param {{topic: Api.TopicSummary}} props */
export function AddPartitionsDialog({ topic }) {
  const [{ total }, bind] = useFields({ total: String(topic.partitions + 1) });
  const run = async () => {
    await call("POST /topics/{topic}/partitions", { topic: topic.name, topicId: topic.id, count: Number(total) });
    toast(`${topic.name} has ${plural(Number(total), "partition")}.`);
  };
  return h(
    ActionDialog,
    { title: "Add partitions", submit: "Add", command: moldau("topics alter", [topic.name], { "-p": total }), run },
    textField("New total", bind("total"), {
      type: "number",
      min: topic.partitions + 1,
      required: true,
      hint: `The topic has ${plural(topic.partitions, "partition")}.`,
    }),
    notice(
      "warning",
      "Partitions cannot be removed. Later records of a key may go to another partition than its earlier records.",
    ),
  );
}

/** @param {{topic: Api.TopicSummary, setting: Api.TopicConfig}} props */
export function EditSettingDialog({ topic: { name: topic, id: topicId }, setting }) {
  const [{ value }, bind] = useFields({ value: setting.value ?? "" });
  const [reset, setReset] = useState(false);
  const { name } = setting;
  const change = useSettingChange({ topic, topicId }, setting, reset ? null : value);
  const run = async () => {
    await call("PATCH /topics/{topic}/configs", { topic, topicId, ...change.request });
    toast(`${reset ? "Reset" : "Changed"} ${name}.`);
  };
  const command = moldau("topics alter", [topic], reset ? { "--delete-config": name } : { "-c": `${name}=${value}` });
  return h(
    ActionDialog,
    { title: name, submit: "Save", command, run, ...change.dialog },
    setting.documentation && p("muted", setting.documentation),
    textField("Value", bind("value"), { disabled: reset, hint: change.hint }),
    setting.source === "dynamic_topic_config" && checkbox("Remove the override", reset, setReset),
    change.preview,
  );
}

/** @param {{topic: Api.TopicSummary}} props */
export function DeleteTopicDialog({ topic: { name, id, partitions, sizeBytes } }) {
  const groups = useApi("GET /groups", { topic: name, limit: 1 }).data?.total;
  const trash = useApi("GET /trash/{topic}/retention", { topic: name });
  const retentionMs = trash.data?.retentionMs;
  const mayUndo = usePermissions({ topic: name })("POST /trash/{topic}/restore");
  const run = async () => {
    await call("DELETE /topics/{topic}", { topic: name, topicId: id });
    toast(
      `Deleted ${name}.`,
      retentionMs && mayUndo ? ["Undo", () => openDialog(RestoreTopicDialog, { name, id })] : undefined,
    );
    navigate("topics");
  };
  return h(
    ActionDialog,
    {
      title: "Delete the topic",
      submit: "Delete",
      confirm: name,
      disabled: retentionMs === undefined,
      command: moldau("topics delete", [name]),
      run,
    },
    p(
      null,
      "This deletes ",
      strong(null, text(name)),
      ` with ${plural(partitions, "partition")}`,
      sizeBytes ? `, ${bytes(sizeBytes)} of records` : "",
      groups ? ` and the offsets of ${plural(groups, "group")}.` : ".",
    ),
    errorNotice(trash.error),
    retentionMs === 0 && notice("critical", "This cannot be undone."),
    retentionMs
      ? notice(
          "info",
          `The topic can be restored from the trash for ${duration(retentionMs)}, unless a disk runs out of space.`,
        )
      : null,
  );
}

/** @param {{name: string, id: string}} props */
export function RestoreTopicDialog({ name, id }) {
  const [fields, bind] = useFields({ expired: "" });
  const expired = fields.expired === "keep" ? "keep" : fields.expired === "delete" ? "delete" : null;
  const run = async () => {
    await call("POST /trash/{topic}/restore", { topic: name, id, expired });
    toast(`Restored ${name}.`);
    navigate("topics", name);
  };
  const command = moldau("topics undelete", [name], { "--id": id, "--expired": expired });
  return h(
    ActionDialog,
    { title: "Restore the topic", submit: "Restore", command, run },
    p(
      null,
      "This restores ",
      strong(null, text(name)),
      " with its records, settings and committed offsets. Its clients resume by themselves.",
    ),
    selectField("If records may have expired", bind("expired"), [
      ["", "Leave the topic in the trash"],
      ["keep", "Keep them, with retention.ms=-1"],
      ["delete", "Let retention delete them"],
    ]),
  );
}

/** @param {{topic: Api.DeletedTopic}} props */
export function PurgeTopicDialog({ topic: { name, id } }) {
  const run = async () => {
    await call("DELETE /trash/{topic}", { topic: name, id });
    toast(`Purged ${name}.`);
  };
  return h(
    ActionDialog,
    {
      title: "Purge the topic",
      submit: "Purge",
      confirm: name,
      command: moldau("topics purge", [name], { "--id": id }),
      run,
    },
    p(null, "This removes ", strong(null, text(name)), " from the trash and deletes its records from all disks."),
    notice("critical", "This cannot be undone."),
  );
}

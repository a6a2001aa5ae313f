// Previews the change of one topic or broker setting: what its value means, and which records it deletes.
import { p, strong } from "../lib/dom.js";
import { usePreview } from "../lib/hooks.js";
import { errorNotice, notice } from "../ui/parts.js";
import { escaped, mono } from "../ui/text.js";
import { readableSetting, unitHint } from "./setting-values.js";

/** @param {Api.SettingsPreview} preview */
function consequences({ effects, deletions }) {
  if (deletions.length > 0) {
    return notice(
      "critical",
      deletions.map((each) => p(null, escaped(each))),
      p(null, strong(null, "This cannot be undone.")),
    );
  }
  return (
    effects.length > 0 &&
    notice("warning", `From now on, retention ${effects.join(" and ")}. No stored record is affected yet.`)
  );
}

/**
 * @param {{topic: string, topicId: string} | {node: number | null}} target
 * @param {{name: string, type: string, sensitive: boolean}} setting
 * @param {string | null} value null to remove the override
 */
export function useSettingChange(target, { name, type, sensitive }, value) {
  const isOfTopic = "topic" in target;
  // The parameters of a preview are in its URL, so a secret has none.
  const { data, error, loading } = usePreview(
    isOfTopic ? "GET /topics/{topic}/configs/preview" : "GET /cluster/configs/preview",
    sensitive ? null : { ...target, changes: value === null ? name : `${name}=${value}` },
  );
  const current = loading ? null : data;
  const deleteRecords = Boolean(current?.deletions.length);
  const plain = current?.values[name] ?? value?.trim() ?? null;
  const readable = readableSetting(name, plain);
  return {
    request: value === null ? { reset: [name], deleteRecords } : { set: { [name]: value }, deleteRecords },
    dialog: {
      disabled: !sensitive && (current === null || error !== null),
      ...(deleteRecords ? { confirm: isOfTopic ? target.topic : name } : {}),
    },
    hint:
      value === null
        ? plain !== null && ["Without the override: ", mono(plain), readable && ` (${readable})`]
        : [readable && [strong(null, readable), ". "], unitHint(name) ?? `Type: ${type}`],
    preview: errorNotice(error) ?? (current && consequences(current)),
  };
}

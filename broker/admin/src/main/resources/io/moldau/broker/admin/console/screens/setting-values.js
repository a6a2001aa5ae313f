// Shows the values and sources of topic and broker settings.
import { bytes, duration, words } from "../lib/format.js";
import { badge } from "../ui/parts.js";
import { muted } from "../ui/text.js";

/** @type {Record<string, string>} */
const SOURCES = {
  dynamic_topic_config: "Topic",
  dynamic_broker_config: "Node",
  dynamic_default_broker_config: "Cluster",
  static_broker_config: "Node's file",
  default_config: "Default",
};

/**
 * Returns a duration or a size in a readable unit, or null if the setting is neither.
 * @param {string} name
 * @param {string | null} value
 */
export function readableSetting(name, value) {
  const format = name.endsWith(".ms") ? duration : name.endsWith(".bytes") && bytes;
  if (!format || value === null || !/^-?\d+$/.test(value)) {
    return null;
  }
  if (value === "9223372036854775807" || (value === "-1" && name.startsWith("retention."))) {
    return "unlimited";
  }
  return Number(value) >= 1000 ? format(Number(value)) : null;
}

/**
 * @param {string} source
 * @param {string} own the source of the values that the screen edits
 */
export function sourceBadge(source, own) {
  return source === "default_config"
    ? muted("Default")
    : badge(SOURCES[source] ?? words(source), source === own ? "info" : "neutral");
}

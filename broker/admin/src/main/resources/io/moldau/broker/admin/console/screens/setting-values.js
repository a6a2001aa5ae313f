// Shows the values and sources of topic and broker settings.
import { byteRate, bytes, duration, words } from "../lib/format.js";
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

/** @type {Record<string, [unit: string, ms: number]>} */
const TIME_UNITS = {
  ms: ["milliseconds", 1],
  seconds: ["seconds", 1000],
  secs: ["seconds", 1000],
  minutes: ["minutes", 60_000],
  hours: ["hours", 3_600_000],
};

const SIZE_NAME = /\.(bytes|bytes\.per\.node|(buffer|receive)\.size)$/;
const RATE_NAME = /\.(bytes\.per\.second|throttled\.rate)$/;

/** @param {string} name */
function timeUnitOf(name) {
  return Object.entries(TIME_UNITS).find(([suffix]) => name.endsWith(`.${suffix}`))?.[1];
}

/**
 * Returns a duration or a size in a readable unit, or null if the setting is neither.
 * @param {string} name
 * @param {string | null} value
 */
export function readableSetting(name, value) {
  const time = timeUnitOf(name);
  const format = time
    ? (/** @type {number} */ amount) => duration(amount * time[1])
    : (SIZE_NAME.test(name) && bytes) || (RATE_NAME.test(name) && byteRate);
  if (!format || value === null || !/^[+-]?\d+$/.test(value)) {
    return null;
  }
  if (value === "9223372036854775807" || (value === "-1" && /^(log\.|backup\.)?(local\.)?retention\./.test(name))) {
    return "unlimited";
  }
  return Number(value) >= 0 ? format(Number(value)) : null;
}

/**
 * Returns how a duration or a size is written, or null if the setting is neither.
 * @param {string} name
 */
export function unitHint(name) {
  const time = timeUnitOf(name);
  if (time) {
    return `A plain number is in ${time[0]}. You can add a unit, as in 90s, 12h or 7d.`;
  }
  return SIZE_NAME.test(name) || RATE_NAME.test(name)
    ? "A plain number is in bytes. You can add a unit, as in 512MiB or 10GiB."
    : null;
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

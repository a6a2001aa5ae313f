// Formats numbers and times. Offsets are decimal strings and never pass through a double.

/** Stands for an unknown value. */
export const UNKNOWN = "–";

const INTEGER = new Intl.NumberFormat("en-US");
const COMPACT = new Intl.NumberFormat("en-US", { notation: "compact", maximumSignificantDigits: 3 });
const DECIMAL = new Intl.NumberFormat("en-US", { maximumSignificantDigits: 3 });
const BYTE_UNITS = ["B", "KiB", "MiB", "GiB", "TiB", "PiB"];
const DATE_MS_MAX = 8.64e15;

/** @type {[string, number][]} */
const TIME_UNITS = [
  ["d", 86_400_000],
  ["h", 3_600_000],
  ["min", 60_000],
  ["s", 1000],
];

/** @param {number | string | bigint | null} value */
export function count(value) {
  return value === null ? UNKNOWN : INTEGER.format(typeof value === "number" ? value : BigInt(value));
}

/** @param {number | null} value */
export function compact(value) {
  return value === null ? UNKNOWN : COMPACT.format(value < 0.01 ? 0 : value);
}

/** @param {number | null} value */
export function percent(value) {
  return value === null ? UNKNOWN : `${DECIMAL.format(Math.round(value * 10) / 10)} %`;
}

/**
 * @param {number} amount
 * @param {string} noun
 */
export function plural(amount, noun) {
  return `${count(amount)} ${noun}${amount === 1 ? "" : "s"}`;
}

/** @param {number | null} value */
export function bytes(value) {
  if (value === null) {
    return UNKNOWN;
  }
  let scaled = value;
  let unit = 0;
  for (; scaled >= 1000 && unit < BYTE_UNITS.length - 1; unit++) {
    scaled /= 1024;
  }
  return `${DECIMAL.format(unit === 0 ? Math.round(scaled) : scaled)} ${BYTE_UNITS[unit]}`;
}

/** @param {number | null} value */
export function byteRate(value) {
  return value === null ? UNKNOWN : `${bytes(value)}/s`;
}

/**
 * Formats a duration with its two largest units, such as "2 h 5 min".
 * @param {number | null} ms
 */
export function duration(ms) {
  if (ms === null) {
    return UNKNOWN;
  }
  const index = TIME_UNITS.findIndex(([, size]) => ms >= size);
  const [unit, size] = TIME_UNITS[index] ?? ["ms", 1];
  const next = index < 0 ? undefined : TIME_UNITS[index + 1];
  if (!next) {
    return `${DECIMAL.format(ms >= 1000 ? Math.round(ms / 100) / 10 : ms)} ${unit}`;
  }
  const rest = Math.floor((ms % size) / next[1]);
  return `${count(Math.floor(ms / size))} ${unit}${rest > 0 ? ` ${rest} ${next[0]}` : ""}`;
}

/** @param {number} ms */
export function relativeTime(ms) {
  const distance = Math.round((ms - Date.now()) / 1000) * 1000;
  if (Math.abs(distance) < 2000) {
    return "now";
  }
  return distance > 0 ? `in ${duration(distance)}` : `${duration(-distance)} ago`;
}

/**
 * Formats a timestamp in the browser's time zone, such as "2026-01-31 12:00:00.000". A producer can
 * set any timestamp, so one that is not a date is shown as a number.
 * @param {number} ms
 */
export function localTime(ms) {
  if (ms < 0 || ms > DATE_MS_MAX / 100) {
    return ms === -1 ? UNKNOWN : String(ms);
  }
  const shifted = new Date(ms - new Date(ms).getTimezoneOffset() * 60_000);
  return shifted.toISOString().slice(0, -1).replace("T", " ");
}

/** @param {number} ms */
export function isoTime(ms) {
  return Math.abs(ms) <= DATE_MS_MAX ? new Date(ms).toISOString() : String(ms);
}

/**
 * Turns an identifier such as "timed_out" into "Timed out".
 * @param {string} identifier
 */
export function words(identifier) {
  return identifier.charAt(0).toUpperCase() + identifier.slice(1).replaceAll("_", " ");
}

/**
 * Turns an identifier such as "describe_configs" into Kafka's "DescribeConfigs".
 * @param {string} identifier
 */
export function pascalCase(identifier) {
  return identifier.split("_").map(words).join("");
}

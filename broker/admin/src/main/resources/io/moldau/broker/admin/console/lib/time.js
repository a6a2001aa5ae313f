// Reads the value of a date field, which has no time zone of its own.
import { localTime } from "./format.js";

const MINUTE_MS = 60_000;
const DAY_MS = 86_400_000;

/** Returns the start of the second that is one hour ago. */
export function anHourAgo() {
  return Math.floor(Date.now() / 1000) * 1000 - 60 * MINUTE_MS;
}

/**
 * Returns the value of a date field for a timestamp, in the browser's time zone.
 * @param {number} ms
 */
export function fieldValue(ms) {
  return localTime(ms).slice(0, 19).replace(" ", "T");
}

/**
 * Returns the timestamp, or the reason why the value is not exactly one.
 * @param {string} value such as "2026-01-31T12:00:00"
 * @param {string} zone "utc" or "local"
 * @returns {{ms: number, problem: null} | {ms: null, problem: string}}
 */
export function parseTime(value, zone) {
  const wallMs = Date.parse(`${value}Z`);
  if (!/^\d{4}-\d\d-\d\dT/.test(value) || Number.isNaN(wallMs)) {
    return { ms: null, problem: "Enter a date and a time." };
  }
  /** @param {number} ms */
  const offsetAt = (ms) => (zone === "utc" ? 0 : new Date(ms).getTimezoneOffset() * MINUTE_MS);
  // Around a change of daylight saving time, both offsets or neither can give this local time.
  const offsets = new Set([offsetAt(wallMs - DAY_MS), offsetAt(wallMs + DAY_MS)]);
  const [ms, other] = [...offsets].map((offset) => wallMs + offset).filter((each) => each - offsetAt(each) === wallMs);
  if (ms === undefined) {
    return { ms: null, problem: "The clocks skip this local time. Enter another time, or select UTC." };
  }
  if (other !== undefined) {
    return { ms: null, problem: "This local time occurs twice. Select UTC and enter the time in it." };
  }
  return ms < 0 ? { ms: null, problem: "Enter a time after 1970." } : { ms, problem: null };
}

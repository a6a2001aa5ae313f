import { div } from "../lib/dom.js";
import { isoTime, relativeTime } from "../lib/format.js";
import { useFields } from "../lib/hooks.js";
import { fieldValue, parseTime } from "../lib/time.js";
import { selectField, textField } from "./fields.js";

/**
 * A date field with its time zone. It shows the instant that it has read.
 * @param {number} initialMs
 * @returns {[number | null, import("../lib/dom.js").Children]} the timestamp, if the input is one, and the controls
 */
export function useTimeField(initialMs) {
  const initial = fieldValue(initialMs);
  const [{ time, zone }, bind] = useFields({ time: initial, zone: "local" });
  // The field has no milliseconds.
  const { ms, problem } =
    time === initial && zone === "local" ? { ms: initialMs, problem: null } : parseTime(time, zone);
  const controls = div(
    "field-row",
    textField("Time", bind("time"), {
      type: "datetime-local",
      required: true,
      hint: ms === null ? problem : `${isoTime(ms)}, ${relativeTime(ms)}`,
    }),
    selectField("Time zone", bind("zone"), [
      ["local", `This browser's (${Intl.DateTimeFormat().resolvedOptions().timeZone})`],
      ["utc", "UTC"],
    ]),
  );
  return [ms, controls];
}

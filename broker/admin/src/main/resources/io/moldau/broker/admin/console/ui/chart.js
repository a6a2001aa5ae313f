// A time series chart. The lines are SVG and the labels are HTML, so only the lines are stretched.
import { useState } from "preact/hooks";
import { div, h2, header, li, line, path, section, span, strong, svg, ul } from "../lib/dom.js";
import { localTime } from "../lib/format.js";

/** @typedef {{name: string, values: (number | null)[]}} Series */

/**
 * @typedef {object} ChartProps
 * @property {string} title
 * @property {number[]} times in ascending order, one for each value of a series
 * @property {Series[]} series
 * @property {(value: number | null) => string} format
 * @property {boolean[]} [incomplete] for each time, whether the values lack a part; such periods are shaded
 * @property {number} [base] 1024 to round the axis for bytes
 * @property {string} [empty] shown while there are no values
 */

const SIZE = 100;
const DAY_MS = 86_400_000;

/**
 * Returns a round number that is at least `value`.
 * @param {number} value
 * @param {number} base
 */
function axisMaximum(value, base) {
  const unit = base ** Math.max(0, Math.floor(Math.log(value) / Math.log(base)));
  const magnitude = unit * 10 ** Math.floor(Math.log10(value / unit));
  return ([1, 2, 3, 4, 6, 8].find((step) => step * magnitude >= value) ?? 10) * magnitude;
}

/**
 * Splits the points at unknown values.
 * @param {(number | null)[]} values
 * @param {(index: number, value: number) => [number, number]} point
 */
function runs(values, point) {
  /** @type {[number, number][][]} */
  const all = [[]];
  values.forEach((value, i) => {
    if (value === null) {
      all.push([]);
    } else {
      all.at(-1)?.push(point(i, value));
    }
  });
  return all.filter((run) => run.length > 0);
}

/** @param {ChartProps} props */
export function Chart({ title, times, series, format, incomplete = [], base = 1000, empty = "Collecting samples" }) {
  const [pointer, setPointer] = useState(/** @type {number | null} */ (null));
  const end = times.at(-1) ?? Date.now();
  const start = Math.min(times[0] ?? end, end - 1);
  const known = series.flatMap((each) => each.values).filter((value) => value !== null);
  const maximum = axisMaximum(Math.max(...known, 0) * 1.05 || 2, base);
  const xs = times.map((ms) => ((ms - start) / (end - start)) * SIZE);
  const distances = xs.map((x) => Math.abs(x - (pointer ?? SIZE)));
  const selected = distances.indexOf(Math.min(...distances));
  /** @param {number} ms */
  const timeLabel = (ms) => (end - start > DAY_MS ? localTime(ms).slice(5, 16) : localTime(ms).slice(11, 19));

  /** @param {PointerEvent} event */
  const onPointerMove = (event) => {
    const box = /** @type {Element} */ (event.currentTarget).getBoundingClientRect();
    setPointer(((event.clientX - box.left) / box.width) * SIZE);
  };

  const lines = series.flatMap(({ values }, number) =>
    runs(values, (i, value) => [xs[i] ?? 0, SIZE - (value / maximum) * SIZE]).flatMap((run) => {
      const outline = `M${run.join("L")}h0`;
      return [
        path({ class: `area series-${number}`, d: `${outline}V${SIZE}H${run[0]?.[0]}Z` }),
        path({ class: `line series-${number}`, d: outline }),
      ];
    }),
  );
  const shades = runs(
    incomplete.map((isIncomplete) => (isIncomplete ? 0 : null)),
    (i) => [xs[i - 1] ?? 0, xs[i] ?? 0],
  ).map((run) => path({ class: "incomplete", d: `M${run[0]?.[0]},0H${run.at(-1)?.[1]}V${SIZE}H${run[0]?.[0]}Z` }));
  return section(
    "card chart",
    header(
      null,
      h2(null, title),
      ul(
        "legend",
        series.map(({ name, values }, number) =>
          li(`series-${number}`, strong(null, format(values[selected] ?? null)), span("muted", name)),
        ),
      ),
    ),
    div(
      { class: "plot", onPointerMove, onPointerLeave: () => setPointer(null) },
      svg(
        { viewBox: `0 0 ${SIZE} ${SIZE}`, preserveAspectRatio: "none", "aria-hidden": "true" },
        [0, SIZE / 2, SIZE].map((y) => line({ class: "grid", x1: 0, x2: SIZE, y1: y, y2: y })),
        shades,
        lines,
        pointer !== null &&
          selected >= 0 &&
          line({ class: "cursor", x1: xs[selected], x2: xs[selected], y1: 0, y2: SIZE }),
      ),
      known.length > 0 ? span("axis-maximum", format(maximum)) : span("plot-empty", empty),
    ),
    div("time-axis", span(null, timeLabel(start)), span(null, timeLabel(times[selected] ?? end))),
  );
}

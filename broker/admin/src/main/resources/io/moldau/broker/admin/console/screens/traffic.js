// The overview's charts of the history that the nodes keep.
import { h } from "preact";
import { div, h2, header, p, section } from "../lib/dom.js";
import { byteRate, compact, duration } from "../lib/format.js";
import { useApi, useFields } from "../lib/hooks.js";
import { Chart } from "../ui/chart.js";
import { segmented } from "../ui/fields.js";
import { errorNotice, placeholder } from "../ui/parts.js";

/**
 * @param {Api.RecentTraffic} traffic
 * @param {number} spanMs
 */
function charts({ endMs, intervalMs, samples }, spanMs) {
  const byTime = new Map(samples.map((sample) => [sample.atMs, sample]));
  const times = Array.from({ length: spanMs / intervalMs }, (_, i) => endMs - spanMs + (i + 1) * intervalMs);
  const shown = times.map((ms) => byTime.get(ms));
  const missing = [...new Set(shown.flatMap((sample) => sample?.missingNodes ?? []))].sort((x, y) => x - y);
  const common = { times, incomplete: shown.map((sample) => Boolean(sample?.missingNodes.length)) };
  /** @param {Exclude<keyof Api.TrafficSample, "missingNodes">} field */
  const values = (field) => shown.map((sample) => sample?.[field] ?? null);
  return [
    div(
      "charts",
      h(Chart, {
        ...common,
        title: "Throughput",
        format: byteRate,
        base: 1024,
        series: [
          { name: "in", values: values("bytesInPerSecond") },
          { name: "out", values: values("bytesOutPerSecond") },
        ],
      }),
      h(Chart, {
        ...common,
        title: "Records",
        format: compact,
        series: [{ name: "per second", values: values("recordsInPerSecond") }],
      }),
      h(Chart, {
        ...common,
        title: "Produce latency of the slowest node",
        format: duration,
        empty: "No produce requests",
        series: [
          { name: "p50", values: values("produceP50Ms") },
          { name: "p99", values: values("produceP99Ms") },
        ],
      }),
    ),
    missing.length > 0 &&
      p(
        "muted",
        `The shaded periods lack the traffic of ${missing.length === 1 ? "node" : "nodes"} ${missing.join(", ")}. `,
        "A node has samples only since its last start, and only while it responds.",
      ),
  ];
}

export function TrafficCharts() {
  const { data, error } = useApi("GET /cluster/traffic", {});
  const [{ minutes }, bind] = useFields({ minutes: "60" });
  return section(
    "titled",
    header(
      "titled-header",
      h2(null, "Traffic"),
      segmented("Period", bind("minutes"), [
        ["5", "5 minutes"],
        ["60", "1 hour"],
      ]),
    ),
    data ? charts(data, Number(minutes) * 60_000) : (errorNotice(error) ?? placeholder()),
  );
}

// Keeps listed records current: a trim, the retention or compaction can delete them, and their transaction can end.
import { useEffect, useRef, useState } from "preact/hooks";
import { call } from "./api.js";
import { useApi } from "./hooks.js";
import { idOf } from "./record-reader.js";

const CHECK_INTERVAL_MS = 2000;
const CHECKED_RECORDS = 200;

/** @typedef {Api.TopicRecord["transaction"] | "deleted"} Change */

/**
 * Reads the offsets from the first of `due` again, and returns the state of those that the response covers.
 * @param {string} topic
 * @param {Api.TopicRecord} first
 * @param {Api.TopicRecord[]} due
 * @param {AbortSignal} signal
 * @returns {Promise<[string, Change][]>}
 */
async function check(topic, { partition, offset }, due, signal) {
  const page = await call(
    "GET /topics/{topic}/records",
    {
      topic,
      partition,
      from: "offset",
      offset,
      limit: CHECKED_RECORDS,
      truncateBytes: 0,
      keyFormat: "text",
      valueFormat: "text",
    },
    signal,
  );
  const found = new Map(page.records.map((record) => [idOf(record), record.transaction]));
  const last = BigInt(page.records.at(-1)?.offset ?? -1);
  return due
    .filter((record) => record.partition === partition && BigInt(record.offset) >= BigInt(offset))
    .filter((record) => page.stoppedBy === "end" || BigInt(record.offset) <= last)
    .filter((record) => found.has(idOf(record)) || page.notices.length === 0)
    .map((record) => [idOf(record), found.has(idOf(record)) ? (found.get(idOf(record)) ?? null) : "deleted"]);
}

/**
 * Offsets do not show what compaction has deleted, so such records are read again in turns, one request at a time.
 * @param {string} topic
 * @param {Api.TopicRecord[]} records
 * @param {boolean} isCompacted
 */
function useChanges(topic, records, isCompacted) {
  const [changes, setChanges] = useState(/** @type {Map<string, Change>} */ (new Map()));
  const watched = useRef(records);
  watched.current = records.filter((record) => {
    const state = changes.get(idOf(record)) ?? record.transaction;
    return state === "pending" || (isCompacted && state !== "deleted");
  });
  const listed = useRef(records);
  listed.current = records;
  useEffect(() => {
    const controller = new AbortController();
    const checked = new Set();
    let timer = 0;
    const turn = async () => {
      const due = watched.current
        .filter((record) => !checked.has(idOf(record)))
        .toSorted((a, b) => Number(BigInt(a.offset) - BigInt(b.offset)));
      if (!due[0]) {
        checked.clear();
      } else if (!document.hidden) {
        // The page reports a node that fails, and the next round tries again.
        const results = await check(topic, due[0], due, controller.signal).catch(() => []);
        for (const id of [idOf(due[0]), ...results.map(([each]) => each)]) {
          checked.add(id);
        }
        const ids = new Set(listed.current.map(idOf));
        setChanges((old) => new Map([...old, ...results].filter(([id]) => ids.has(id))));
      }
      timer = controller.signal.aborted ? 0 : window.setTimeout(turn, CHECK_INTERVAL_MS);
    };
    timer = window.setTimeout(turn, CHECK_INTERVAL_MS);
    return () => {
      controller.abort();
      clearTimeout(timer);
    };
  }, [topic]);
  return changes;
}

/**
 * Returns a function that gives the current state of one of `records`, or null if it has been deleted.
 * @param {Api.TopicSummary} topic
 * @param {Api.TopicRecord[]} records
 */
export function useCurrentRecords(topic, records) {
  const { data } = useApi("GET /topics/{topic}/partitions", { topic: topic.name, limit: topic.partitions });
  const changes = useChanges(topic.name, records, topic.cleanupPolicy.includes("compact"));
  // A partition without a leader has no start offset, but its deleted records stay deleted.
  const starts = useRef(/** @type {Map<number, bigint>} */ (new Map())).current;
  for (const { partition, startOffset } of data?.items ?? []) {
    if (startOffset !== null) {
      starts.set(partition, BigInt(startOffset));
    }
  }
  return (/** @type {Api.TopicRecord} */ record) => {
    const change = changes.get(idOf(record));
    if (change === "deleted" || BigInt(record.offset) < (starts.get(record.partition) ?? 0n)) {
      return null;
    }
    return change && record.transaction === "pending" ? { ...record, transaction: change } : record;
  };
}

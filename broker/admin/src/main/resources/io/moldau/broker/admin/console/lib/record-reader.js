// Reads pages of records: once, as a search that continues by itself, or as a live tail.
import { useEffect, useRef, useState } from "preact/hooks";
import { call, isTransient, toApiError } from "./api.js";

const PAGE_RECORDS = 50;
const TAIL_RECORDS_MAX = 200;
const TAIL_WAIT_MS = 5000;
const TAIL_PAUSE_MS = 300;
const RETRY_MS = 2000;
const SCHEMA_RETRY_MS = 1000;
const SCHEMA_RETRIES_MAX = 12;
const NOTICES_MAX = 40;

/** A search pauses after this many bytes, until the user continues it. */
const SEARCH_BYTES_MAX = 256 << 20;

/**
 * @typedef {object} ReadState
 * @property {Api.TopicRecord[]} records
 * @property {boolean} running
 * @property {boolean} atEnd
 * @property {number | null} readAtMs when the first page arrived
 * @property {number} scannedRecords
 * @property {number} scannedBytes
 * @property {string[]} notices
 * @property {Api.Unmatched} unmatched
 * @property {boolean} hasSkipped whether the tail has left out records to keep up
 * @property {import("./api.js").ApiError | null} error
 */

/** @type {ReadState} */
const INITIAL = {
  records: [],
  running: true,
  atEnd: false,
  readAtMs: null,
  scannedRecords: 0,
  scannedBytes: 0,
  notices: [],
  unmatched: { withoutField: 0, missingField: null, undecided: 0, undecidedReason: null },
  hasSkipped: false,
  error: null,
};

/** @param {Api.TopicRecord} record */
export function idOf({ partition, offset }) {
  return `${partition}@${offset}`;
}

/** @param {Api.TopicRecord} record */
function lacksSchema({ key, value }) {
  return Boolean(key?.errorIsTemporary || value?.errorIsTemporary);
}

/** @param {number} ms */
function delay(ms) {
  return new Promise((resolve) => setTimeout(resolve, ms));
}

/**
 * @param {Api.Routes["GET /topics/{topic}/records"]["request"]} query
 * @param {boolean} live whether to add new records at the top as they arrive
 * @param {number} revision a change reads again from the start
 */
export function useRecordReader(query, live, revision) {
  const [state, setState] = useState(INITIAL);
  const cursor = useRef(/** @type {string | null} */ (null));
  const controller = useRef(new AbortController());

  /**
   * @param {Api.RecordPage} page
   * @param {(shown: Api.TopicRecord[]) => Api.TopicRecord[]} merge
   */
  const add = (page, merge) =>
    setState((old) => ({
      ...old,
      records: merge(old.records),
      atEnd: page.stoppedBy === "end",
      readAtMs: old.readAtMs ?? Date.now(),
      scannedRecords: old.scannedRecords + page.scannedRecords,
      scannedBytes: old.scannedBytes + page.scannedBytes,
      notices: [...new Set([...old.notices, ...page.notices])].slice(-NOTICES_MAX),
      unmatched: {
        withoutField: old.unmatched.withoutField + page.unmatched.withoutField,
        missingField: old.unmatched.missingField ?? page.unmatched.missingField,
        undecided: old.unmatched.undecided + page.unmatched.undecided,
        undecidedReason: old.unmatched.undecidedReason ?? page.unmatched.undecidedReason,
      },
      error: null,
    }));

  /**
   * Repeats a request in the background while its records wait for a schema, and replaces them.
   * @param {typeof query} request
   * @param {Api.TopicRecord[]} records
   * @param {AbortSignal} signal
   */
  const awaitSchemas = async (request, records, signal) => {
    let latest = records;
    for (let retry = 0; retry < SCHEMA_RETRIES_MAX && latest.some(lacksSchema) && !signal.aborted; retry++) {
      await delay(SCHEMA_RETRY_MS);
      // After a failure, the records keep their messages.
      latest = await call("GET /topics/{topic}/records", request, signal).then(
        (page) => page.records,
        () => [],
      );
      const byId = new Map(latest.map((record) => [idOf(record), record]));
      setState((old) => ({
        ...old,
        records: old.records.map((record) => (lacksSchema(record) && byId.get(idOf(record))) || record),
      }));
    }
  };

  /**
   * Repeats a request, and shows its error, until it succeeds or cannot succeed later.
   * @param {typeof query} request
   * @param {AbortSignal} signal
   */
  const load = async (request, signal) => {
    for (;;) {
      const result = await call("GET /topics/{topic}/records", request, signal).catch(toApiError);
      signal.throwIfAborted();
      if (!(result instanceof Error)) {
        return result;
      }
      if (!isTransient(result)) {
        throw result;
      }
      setState((old) => ({ ...old, error: result }));
      do {
        await delay(RETRY_MS);
      } while (document.hidden && !signal.aborted);
    }
  };

  /** @param {AbortSignal} signal */
  const readPage = async (signal) => {
    for (let missing = PAGE_RECORDS, scanned = 0; missing > 0 && scanned < SEARCH_BYTES_MAX; ) {
      const request = { ...query, cursor: cursor.current, limit: missing };
      const page = await load(request, signal);
      cursor.current = page.cursor;
      add(page, (shown) => [...shown, ...page.records]);
      awaitSchemas(request, page.records, signal);
      if (page.stoppedBy === "end" || page.scannedBytes === 0) {
        return;
      }
      missing -= page.records.length;
      scanned += page.scannedBytes;
    }
  };

  /** @param {AbortSignal} signal */
  const readNewRecords = async (signal) => {
    const isFirst = cursor.current === null;
    const request = isFirst
      ? { ...query, limit: 20 }
      : { ...query, cursor: cursor.current, limit: TAIL_RECORDS_MAX, waitMs: TAIL_WAIT_MS };
    const page = await load(request, signal);
    // A topic that is faster than the tail is read from its end again.
    cursor.current = isFirst || page.stoppedBy === "limit" ? page.tailCursor : page.cursor;
    if (!isFirst && page.stoppedBy === "limit") {
      setState((old) => ({ ...old, hasSkipped: true }));
    }
    const newestFirst = isFirst ? page.records : page.records.toReversed();
    add(page, (shown) => [...newestFirst, ...shown].slice(0, TAIL_RECORDS_MAX));
    awaitSchemas(request, page.records, signal);
  };

  /** @param {AbortSignal} signal */
  const tail = async (signal) => {
    while (!signal.aborted) {
      if (!document.hidden) {
        await readNewRecords(signal);
      }
      await delay(TAIL_PAUSE_MS);
    }
  };

  const resume = async () => {
    controller.current.abort();
    controller.current = new AbortController();
    const { signal } = controller.current;
    setState((old) => ({ ...old, running: true, error: null }));
    const error = await (live ? tail(signal) : readPage(signal)).then(() => null, toApiError);
    if (!signal.aborted) {
      setState((old) => ({ ...old, running: false, error }));
    }
  };

  const stop = () => {
    controller.current.abort();
    setState((old) => ({ ...old, running: false }));
  };

  useEffect(() => {
    cursor.current = null;
    setState(INITIAL);
    resume();
    return () => controller.current.abort();
  }, [JSON.stringify(query), live, revision]);

  return { ...state, resume, stop };
}

// Repeats the requests of the page, and decides when their results are no longer current.
import { apiEvents, isTransient, NOT_RESPONDING, read, toApiError } from "./api.js";

/**
 * @template T
 * @typedef {object} Polled
 * @property {T | null} data the latest response, which is kept during a transient failure
 * @property {import("./api.js").ApiError | null} error the failure of the latest request
 * @property {string | null} staleReason why `data` may be out of date
 */

/** @typedef {{reason: string, loadedAtMs: number | null}} Staleness */

const TICK_MS = 200;
const RETRY_MS = 2000;

/** A node calculates rates between two requests, so the second one follows sooner. */
const FIRST_REFRESH_MS = 1200;

/** A result is stale once its successor is this late. */
const OVERDUE_MS = 4000;

/** After this time a request is repeated, because its connection may be dead, and its response is too old. */
const REQUEST_TIMEOUT_MS = 30_000;

const WAS_PAUSED = "It was not refreshed while the tab was hidden or the computer was asleep.";

/** @type {Set<{tick: () => void, load: () => void, staleness: () => Staleness | null}>} */
const polls = new Set();
let ticker = 0;

const clock = { wallMs: Date.now(), monotonicMs: performance.now(), elapsedMs: 0 };

/** The monotonic clock stops while the computer sleeps, and the wall clock can be set back. This one does neither. */
function now() {
  const [wallMs, monotonicMs] = [Date.now(), performance.now()];
  const elapsedMs = clock.elapsedMs + Math.max(wallMs - clock.wallMs, monotonicMs - clock.monotonicMs);
  return Object.assign(clock, { wallMs, monotonicMs, elapsedMs }).elapsedMs;
}

function tickAll() {
  for (const each of polls) {
    each.tick();
  }
}

function loadAll() {
  for (const each of polls) {
    each.load();
    each.tick();
  }
}

/**
 * Returns the oldest result on the page that is not current, or null if all are.
 * `apiEvents` dispatches "staleness" when that may have changed.
 */
export function pageStaleness() {
  const all = [...polls].flatMap((each) => each.staleness() ?? []);
  return all.sort((x, y) => (x.loadedAtMs ?? Number.MAX_VALUE) - (y.loadedAtMs ?? Number.MAX_VALUE))[0] ?? null;
}

/**
 * Loads a route, and again after each change and at an interval while the page is visible.
 * @template {import("./api.js").Route} R
 * @param {R} route
 * @param {Api.Routes[R]["request"]} request
 * @param {number} everyMs
 * @param {(result: Polled<Api.Routes[R]["response"]>) => void} onResult
 * @param {(reason: string | null) => void} onStale called if `staleReason` changes between two results
 * @returns {() => void} a function that stops it
 */
export function poll(route, request, everyMs, onResult, onStale) {
  /** @type {Api.Routes[R]["response"] | null} */
  let data = null;
  /** @type {number | null} */
  let loadedAtMs = null;
  /** What the latest response or failure has said against `data`. @type {string | null} */
  let problem = null;
  /** @type {string | null} */
  let reported = null;
  /**
   * `waitingSince` is the start of the first of the requests that this one has replaced.
   * @type {{controller: AbortController, startedAt: number, waitingSince: number} | null}
   */
  let running = null;
  let dueAt = now();
  let delayMs = FIRST_REFRESH_MS;

  const staleReason = () => {
    if (problem !== null || now() - dueAt <= OVERDUE_MS) {
      return problem;
    }
    return running && now() - running.waitingSince > OVERDUE_MS - 1000 ? NOT_RESPONDING : WAS_PAUSED;
  };

  const report = () => {
    const reason = staleReason();
    if (reason !== reported) {
      reported = reason;
      onStale(reason);
      apiEvents.dispatchEvent(new Event("staleness"));
    }
  };

  const load = async () => {
    const waitingSince = running?.waitingSince ?? now();
    running?.controller.abort();
    running = null;
    dueAt = Math.min(dueAt, now());
    if (document.hidden) {
      return;
    }
    const own = { controller: new AbortController(), startedAt: now(), waitingSince };
    running = own;
    const result = await read(route, request, own.controller.signal).catch(toApiError);
    if (running !== own) {
      return;
    }
    running = null;
    if (now() - own.startedAt > REQUEST_TIMEOUT_MS) {
      return; // It was sent before the computer slept.
    }
    const error = result instanceof Error ? result : null;
    if (error && isTransient(error)) {
      problem = data === null ? null : error.message;
      dueAt = now() + RETRY_MS;
    } else {
      data = result instanceof Error ? null : result.data;
      problem = result.staleReason;
      loadedAtMs = problem === null ? Date.now() : loadedAtMs;
      // Repeating a denied request would fill the list of recent denials.
      dueAt = error?.status === 403 ? Number.POSITIVE_INFINITY : now() + delayMs;
      delayMs = everyMs;
    }
    onResult({ data, error, staleReason: problem });
    report();
  };

  const self = {
    load,
    staleness: () => (reported === null ? null : { reason: reported, loadedAtMs }),
    tick: () => {
      if (running ? now() - running.startedAt > REQUEST_TIMEOUT_MS : now() >= dueAt) {
        problem ??= running && NOT_RESPONDING;
        load();
      }
      report();
    },
  };
  if (polls.size === 0) {
    ticker = window.setInterval(tickAll, TICK_MS);
    apiEvents.addEventListener("changed", loadAll);
    document.addEventListener("visibilitychange", loadAll);
  }
  polls.add(self);
  load();
  return () => {
    running?.controller.abort();
    running = null;
    polls.delete(self);
    if (polls.size === 0) {
      clearInterval(ticker);
    }
    apiEvents.dispatchEvent(new Event("staleness"));
  };
}

import { useEffect, useState } from "preact/hooks";
import { apiEvents, call, toApiError } from "./api.js";

/**
 * @template T
 * @typedef {object} Loaded
 * @property {T | null} data the latest response, which is kept when a later request fails
 * @property {import("./api.js").ApiError | null} error
 * @property {boolean} loading whether `data` belongs to an earlier request
 */

const REFRESH_MS = 5000;
const PREVIEW_REFRESH_MS = 30_000;

/** A node calculates rates between two requests, so the second one follows sooner. */
const FIRST_REFRESH_MS = 1200;

/**
 * Loads a route, and again after each change and at an interval while the page is visible.
 * @template {import("./api.js").Route} R
 * @param {R} route
 * @param {Api.Routes[R]["request"] | null} request null to load nothing
 * @param {number} everyMs
 * @returns {Loaded<Api.Routes[R]["response"]>}
 */
export function useApi(route, request, everyMs = REFRESH_MS) {
  const key = route + JSON.stringify(request);
  const [state, setState] = useState(
    /** @type {Omit<Loaded<Api.Routes[R]["response"]>, "loading"> & {key: string}} */ ({
      key: "",
      data: null,
      error: null,
    }),
  );
  useEffect(() => {
    if (request === null) {
      return undefined;
    }
    let controller = new AbortController();
    let timer = 0;
    let delayMs = FIRST_REFRESH_MS;
    const load = async () => {
      controller.abort();
      clearTimeout(timer);
      if (document.hidden) {
        return;
      }
      controller = new AbortController();
      const { signal } = controller;
      let isDenied = false;
      try {
        const data = await call(route, request, signal);
        if (!signal.aborted) {
          setState({ key, data, error: null });
        }
      } catch (thrown) {
        const error = toApiError(thrown);
        // Repeating a denied request would fill the list of recent denials.
        isDenied = error.status === 403;
        if (!signal.aborted) {
          const isTransient = error.status === 0 || error.status >= 429;
          setState((old) => ({ key, data: isTransient && old.key === key ? old.data : null, error }));
        }
      }
      if (!signal.aborted && !isDenied) {
        timer = window.setTimeout(load, delayMs);
        delayMs = everyMs;
      }
    };
    load();
    apiEvents.addEventListener("changed", load);
    document.addEventListener("visibilitychange", load);
    return () => {
      controller.abort();
      clearTimeout(timer);
      apiEvents.removeEventListener("changed", load);
      document.removeEventListener("visibilitychange", load);
    };
  }, [key]);
  return { data: state.data, error: state.error, loading: state.key !== key };
}

/**
 * Returns `value` once it has been unchanged for a moment.
 * @template T
 * @param {T} value
 */
export function useDebounced(value, delayMs = 180) {
  const [settled, setSettled] = useState(value);
  useEffect(() => {
    const timer = setTimeout(() => setSettled(value), delayMs);
    return () => clearTimeout(timer);
  }, [value]);
  return settled;
}

/**
 * Previews an action while the user edits its request.
 * @template {import("./api.js").Route} R
 * @param {R} route a route that changes nothing unless its request has `execute`
 * @param {Api.Routes[R]["request"] | null} request null while the input is invalid
 * @returns {Loaded<Api.Routes[R]["response"]>} `loading` is true until `data` belongs to `request`
 */
export function usePreview(route, request) {
  const key = JSON.stringify(request);
  const settled = useDebounced(key, 250);
  const { data, error, loading } = useApi(route, JSON.parse(settled), PREVIEW_REFRESH_MS);
  return request === null
    ? { data: null, error: null, loading: true }
    : { data, error, loading: loading || settled !== key };
}

/**
 * @typedef {object} Binding
 * @property {string} value
 * @property {(value: string) => void} onValue
 */

/**
 * Holds the text fields of a form.
 * @template {Record<string, string>} T
 * @param {T} initial
 * @returns {[T, (name: keyof T) => Binding]} the values, and a function that connects a control
 */
export function useFields(initial) {
  const [values, setValues] = useState(initial);
  return [
    values,
    (name) => ({ value: values[name] ?? "", onValue: (value) => setValues((old) => ({ ...old, [name]: value })) }),
  ];
}

import { useEffect, useState } from "preact/hooks";
import { poll } from "./polling.js";

/**
 * @template T
 * @typedef {object} Loaded
 * @property {T | null} data the latest response, which is kept during a transient failure
 * @property {import("./api.js").ApiError | null} error
 * @property {boolean} loading whether `data` belongs to an earlier request
 * @property {boolean} stale whether `data` may be out of date. `StaleNotice` says so; draw no conclusion from it.
 */

const REFRESH_MS = 5000;
const PREVIEW_REFRESH_MS = 30_000;

/**
 * @template {import("./api.js").Route} R
 * @param {R} route
 * @param {Api.Routes[R]["request"] | null} request null to load nothing
 * @param {number} everyMs
 * @returns {Loaded<Api.Routes[R]["response"]>}
 */
function usePolled(route, request, everyMs) {
  const key = route + JSON.stringify(request);
  const [state, setState] = useState(
    /** @type {import("./polling.js").Polled<Api.Routes[R]["response"]> & {key: string}} */ ({
      key: "",
      data: null,
      error: null,
      staleReason: null,
    }),
  );
  useEffect(
    () =>
      request === null
        ? undefined
        : poll(
            route,
            request,
            everyMs,
            (result) => setState({ key, ...result }),
            (staleReason) => setState((old) => ({ ...old, staleReason })),
          ),
    [key],
  );
  return { data: state.data, error: state.error, loading: state.key !== key, stale: state.staleReason !== null };
}

/**
 * Loads a route and keeps it current. There is no `error` while `data` is kept, because `StaleNotice` shows it.
 * @template {import("./api.js").Route} R
 * @param {R} route
 * @param {Api.Routes[R]["request"] | null} request null to load nothing
 * @param {number} everyMs
 * @returns {Loaded<Api.Routes[R]["response"]>}
 */
export function useApi(route, request, everyMs = REFRESH_MS) {
  const loaded = usePolled(route, request, everyMs);
  return loaded.data === null ? loaded : { ...loaded, error: null };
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
 * @returns {Loaded<Api.Routes[R]["response"]>} `loading` is true until `data` belongs to `request` and is current
 */
export function usePreview(route, request) {
  const key = JSON.stringify(request);
  const settled = useDebounced(key, 250);
  const { data, error, loading, stale } = usePolled(route, JSON.parse(settled), PREVIEW_REFRESH_MS);
  return request === null
    ? { data: null, error: null, loading: true, stale: false }
    : { data, error, loading: loading || stale || settled !== key, stale };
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

// What the user may do, according to the node's authorizer. The console offers nothing else.
import { Fragment, h } from "preact";
import { useLayoutEffect, useState } from "preact/hooks";
import { poll } from "./polling.js";

/** @typedef {import("./api.js").Route} Route */
/** @typedef {Api.Routes["GET /permissions"]["request"]} Resources */
/** @typedef {((route: Route) => boolean) & {isKnown: boolean}} May */

const REFRESH_MS = 15_000;

/** @type {May} */
const UNKNOWN = Object.assign(() => false, { isKnown: false });

/**
 * All components that ask about the same resources share one request.
 * @type {Map<string, {may: May, listeners: Set<() => void>, stop: () => void}>}
 */
const shared = new Map();

/**
 * @param {string} key
 * @param {() => void} listener
 */
function subscribe(key, listener) {
  const entry = shared.get(key) ?? { may: UNKNOWN, listeners: new Set(), stop: () => {} };
  if (!shared.has(key)) {
    shared.set(key, entry);
    /** @param {import("./polling.js").Polled<Api.PermittedRoutes>} result */
    const onResult = ({ data }) => {
      // If the node cannot say, everything is offered. It authorizes each request anyway.
      entry.may = Object.assign((/** @type {Route} */ route) => data?.routes.includes(route) ?? true, {
        isKnown: true,
      });
      for (const each of entry.listeners) {
        each();
      }
    };
    entry.stop = poll("GET /permissions", JSON.parse(key), REFRESH_MS, onResult, () => {});
  }
  entry.listeners.add(listener);
  return () => {
    entry.listeners.delete(listener);
    if (entry.listeners.size === 0) {
      entry.stop();
      shared.delete(key);
    }
  };
}

/**
 * Returns a function that says whether the user may call a route. It returns false until `isKnown`.
 * @param {Resources} resources one that is omitted stands for any resource of its type
 * @returns {May}
 */
export function usePermissions({ topic, group, transactionalId } = {}) {
  const key = JSON.stringify({ topic, group, transactionalId });
  const [, setRevision] = useState(0);
  useLayoutEffect(() => subscribe(key, () => setRevision((old) => old + 1)), [key]);
  return shared.get(key)?.may ?? UNKNOWN;
}

/** @param {{route: Route, resources: Resources, children?: import("./dom.js").Children}} props */
function Permitted({ route, resources, children }) {
  return usePermissions(resources)(route) ? h(Fragment, null, children) : null;
}

/**
 * Renders `children` only if the user may call the route.
 * @param {Route} route
 * @param {Resources} resources
 * @param {...import("./dom.js").Children} children
 */
export function permitted(route, resources, ...children) {
  return h(Permitted, { route, resources }, ...children);
}

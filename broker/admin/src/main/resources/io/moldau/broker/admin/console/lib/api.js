// The client of /api/v1. Routes and their types are generated from the node's route table.

/** @typedef {keyof Api.Routes} Route */

/** A response whose status is not 200, or status 0 if there was no response. */
export class ApiError extends Error {
  /**
   * @param {number} status
   * @param {string} message
   */
  constructor(status, message) {
    super(message);
    this.status = status;
  }
}

/** Dispatches "changed" after each successful change, and "unauthenticated" if the session has ended. */
export const apiEvents = new EventTarget();

let csrfToken = "";

/** @param {Api.Session} session */
export function setSessionToken(session) {
  csrfToken = session.csrfToken ?? "";
}

/**
 * Splits a request into its relative URL and its body.
 * @param {Route} route
 * @param {object} request
 */
export function encode(route, request) {
  const [method = "", template = ""] = route.split(" ");
  const fields = new Map(Object.entries(request).filter(([, value]) => value !== null && value !== undefined));
  const query = new URLSearchParams();
  const path = template.replace(/\{(\w+)\}/g, (_, name) => {
    const value = String(fields.get(name));
    fields.delete(name);
    if (/^\w[\w.-]*$/.test(value)) {
      return value;
    }
    // Browsers and proxies rewrite segments such as "..", so the value goes into the query.
    query.set(name, value);
    return "-";
  });
  const hasBody = method !== "GET" && method !== "DELETE";
  if (!hasBody) {
    for (const [name, value] of fields) {
      query.set(name, String(value));
    }
  }
  return {
    method,
    url: `api/v1${path}${query.size > 0 ? `?${query}` : ""}`,
    body: hasBody ? JSON.stringify(Object.fromEntries(fields)) : null,
  };
}

/**
 * Sends a request.
 * @template {Route} R
 * @param {R} route
 * @param {Api.Routes[R]["request"]} request
 * @param {AbortSignal | null} signal
 * @returns {Promise<Api.Routes[R]["response"]>}
 */
export async function call(route, request, signal = null) {
  return (await send(route, request, signal)).json();
}

/**
 * Sends a request, and returns the response if it is successful.
 * @template {Route} R
 * @param {R} route
 * @param {Api.Routes[R]["request"]} request
 * @param {AbortSignal | null} signal
 */
export async function send(route, request, signal) {
  const { method, url, body } = encode(route, request);
  const headers = new Headers({ Accept: "application/json", "X-Requested-With": "moldau-console" });
  if (method !== "GET") {
    headers.set("Content-Type", "application/json");
    headers.set("X-Moldau-Token", csrfToken);
  }
  const response = await fetch(url, { method, headers, body, signal }).catch(() => {
    throw new ApiError(0, "This node is not responding. If it has stopped, open the console of another node.");
  });
  if (response.ok) {
    return response;
  }
  const isJson = response.headers.get("Content-Type")?.startsWith("application/json");
  const error = isJson ? await response.json() : { message: await response.text() };
  if (error.code === "AUTHENTICATION_REQUIRED" && !route.endsWith("/session")) {
    apiEvents.dispatchEvent(new Event("unauthenticated"));
  }
  // The node sends 403 in place of 401, after which the browser would discard the password of a proxy.
  throw new ApiError(String(error.code).startsWith("AUTHENTICATION_") ? 401 : response.status, error.message);
}

/** Makes every view load its data again. */
export function refreshAll() {
  apiEvents.dispatchEvent(new Event("changed"));
}

/** @param {unknown} thrown */
export function toApiError(thrown) {
  return thrown instanceof ApiError
    ? thrown
    : new ApiError(0, thrown instanceof Error ? thrown.message : String(thrown));
}

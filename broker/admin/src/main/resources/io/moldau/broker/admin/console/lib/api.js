// The client of /api/v1. Routes and their types are generated from the node's route table.

/** @typedef {keyof Api.Routes} Route */

export const NOT_RESPONDING = "This node is not responding. If it has stopped, open the console of another node.";

const OUTCOME_UNKNOWN = "The change may or may not have been made.";

/** Longer than the time within which a node responds. */
const RESPONSE_TIMEOUT_MS = 40_000;
const SESSION_TIMEOUT_MS = 10_000;

/** The status of a change that was not sent, because the request before it has failed. */
const NOT_SENT = 424;

/** A response whose status is not 200, or status 0 if there was no response. */
export class ApiError extends Error {
  /**
   * @param {number} status
   * @param {string} message
   * @param {string} code
   * @param {string | null} staleReason why the node's knowledge may be out of date
   */
  constructor(status, message, code = "", staleReason = null) {
    super(message);
    this.status = status;
    this.code = code;
    this.staleReason = staleReason;
  }
}

/**
 * Whether a read can succeed later without a change, such as after a restart or a login.
 * @param {ApiError} error
 */
export function isTransient({ status }) {
  return status === 0 || status === 401 || status >= 429;
}

/**
 * Dispatches "changed" after each successful change and each new login, "session" after a response about the
 * session, and "replaced" if the page's state belongs to another user or cluster than the responses.
 */
export const apiEvents = new EventTarget();

/** @type {Api.Session | null} */
let session = null;
/** @type {Promise<void> | null} */
let sessionRequest = null;

/** The user and the cluster that the page was loaded for. @type {Map<string, string>} */
const origin = new Map();
let isReplaced = false;

export function currentSession() {
  return session;
}

/**
 * Throws if the page now has another user or cluster than before.
 * @param {"user" | "cluster"} kind
 * @param {string | null} value
 */
function requireSame(kind, value) {
  if (value !== null && !origin.has(kind)) {
    origin.set(kind, value);
  } else if (value !== null && value !== origin.get(kind)) {
    isReplaced = true;
    apiEvents.dispatchEvent(new Event("replaced"));
  }
  if (isReplaced) {
    throw new ApiError(409, "This page was opened for another user or cluster. Reload it.");
  }
}

/** @param {Api.Session} next */
function setSession(next) {
  requireSame("user", next.principal);
  const isNewLogin = session?.principal === null && next.principal !== null;
  session = next;
  apiEvents.dispatchEvent(new Event("session"));
  if (isNewLogin) {
    refreshAll();
  }
}

/** Asks the node for the session and its token. Concurrent callers share one request. */
export function loadSession() {
  const before = session;
  sessionRequest ??= call("GET /session", {}, AbortSignal.timeout(SESSION_TIMEOUT_MS))
    .then((next) => (session === before ? setSession(next) : undefined)) // A login in between is newer.
    .finally(() => {
      sessionRequest = null;
    });
  return sessionRequest;
}

/** @param {Api.Routes["POST /session"]["request"]} credentials */
export async function logIn(credentials) {
  setSession((await read("POST /session", credentials, withTimeout(null))).data);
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
 * Sends a request. Unless its method is GET, it counts as a change.
 * @template {Route} R
 * @param {R} route
 * @param {Api.Routes[R]["request"]} request
 * @param {AbortSignal | null} signal
 * @returns {Promise<Api.Routes[R]["response"]>}
 */
export async function call(route, request, signal = null) {
  if (route.startsWith("GET ")) {
    return (await read(route, request, withTimeout(signal))).data;
  }
  await requireSession();
  const id = crypto.getRandomValues(new Uint32Array(4)).join("-");
  try {
    return await jsonOf(await sendOnce(route, request, withTimeout(signal), id));
  } catch (thrown) {
    throw withOutcome(toApiError(thrown));
  }
}

/**
 * Without a limit, a request on a dead connection would wait forever.
 * @param {AbortSignal | null} signal
 */
function withTimeout(signal) {
  return AbortSignal.any([AbortSignal.timeout(RESPONSE_TIMEOUT_MS), ...(signal ? [signal] : [])]);
}

/** Precedes each change, so that it has the token of a node that has restarted, and never needs to be sent again. */
async function requireSession() {
  await loadSession().catch((thrown) => {
    throw new ApiError(NOT_SENT, `${toApiError(thrown).message} The change was not sent.`);
  });
  if (session?.principal === null) {
    throw new ApiError(401, "Your session had ended, so the change was not sent. Submit it again.");
  }
}

/**
 * Says so if a change that has failed may still have been made.
 * @param {ApiError} error
 */
function withOutcome(error) {
  const { status, message, code } = error;
  if (code === "REPEATED_REQUEST") {
    return new ApiError(0, "The response was lost. The change may have been made.", code);
  }
  // The session was valid a moment ago. This may be the response to a copy that the browser has sent by itself.
  if (code === "TOKEN_REQUIRED" || code === "AUTHENTICATION_REQUIRED") {
    return new ApiError(0, `The session ended while the change was sent. ${OUTCOME_UNKNOWN}`, code);
  }
  // An error without a code is not the API's, but a proxy's or the HTTP server's.
  const isUnknown = status === 0 || code === "REQUEST_TIMED_OUT" || (status >= 500 && code === "");
  return isUnknown ? new ApiError(status, `${message} ${OUTCOME_UNKNOWN}`, code) : error;
}

/**
 * Sends a request that changes nothing, such as a preview.
 * @template {Route} R
 * @param {R} route
 * @param {Api.Routes[R]["request"]} request
 * @param {AbortSignal | null} signal
 * @returns {Promise<{data: Api.Routes[R]["response"], staleReason: string | null}>}
 */
export async function read(route, request, signal) {
  const response = await send(route, request, signal);
  return { data: await jsonOf(response), staleReason: response.headers.get("X-Moldau-Stale") };
}

/**
 * Sends a request that changes nothing, and returns the response if it is successful.
 * @template {Route} R
 * @param {R} route
 * @param {Api.Routes[R]["request"]} request
 * @param {AbortSignal | null} signal
 */
export async function send(route, request, signal) {
  try {
    return await sendOnce(route, request, signal, null);
  } catch (thrown) {
    if (toApiError(thrown).code !== "TOKEN_REQUIRED") {
      throw thrown;
    }
    await loadSession();
    return sendOnce(route, request, signal, null);
  }
}

/**
 * @param {Route} route
 * @param {object} request
 * @param {AbortSignal | null} signal
 * @param {string | null} id lets the node reject a change that the browser or a proxy has sent again by itself
 */
async function sendOnce(route, request, signal, id) {
  const needsLogin = !route.endsWith("/session");
  if (needsLogin && session?.principal === null) {
    // The user may have logged in again in another tab. This page's requests must not run as another user.
    await loadSession();
    if (session.principal === null) {
      throw new ApiError(401, "Your session has ended.");
    }
  }
  const { method, url, body } = encode(route, request);
  const headers = new Headers({ Accept: "application/json", "X-Requested-With": "moldau-console" });
  if (method !== "GET") {
    headers.set("Content-Type", "application/json");
    headers.set("X-Moldau-Token", session?.csrfToken ?? "");
  }
  if (id !== null) {
    headers.set("X-Moldau-Request-Id", id);
  }
  const response = await fetch(url, { method, headers, body, signal }).catch(throwNoResponse);
  requireSame("cluster", response.headers.get("X-Moldau-Cluster-Id"));
  if (response.ok) {
    return response;
  }
  const error = await errorOf(response);
  if (needsLogin && error.code === "AUTHENTICATION_REQUIRED") {
    loadSession().catch(() => {}); // The next request tries again.
  }
  throw error;
}

/** @returns {never} */
function throwNoResponse() {
  throw new ApiError(0, NOT_RESPONDING);
}

/** @param {Response} response */
function jsonOf(response) {
  return response.json().catch(throwNoResponse);
}

/** @param {Response} response */
async function errorOf(response) {
  const type = response.headers.get("Content-Type") ?? "";
  if (!type.startsWith("application/json")) {
    const text = type.startsWith("text/plain") ? await response.text().catch(throwNoResponse) : "";
    return new ApiError(response.status, text.trim() || `A proxy has responded with status ${response.status}.`);
  }
  const { code = "", message } = await jsonOf(response);
  // The node sends 403 in place of 401, after which the browser would discard the password of a proxy.
  const status = String(code).startsWith("AUTHENTICATION_") ? 401 : response.status;
  return new ApiError(status, message, String(code), response.headers.get("X-Moldau-Stale"));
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

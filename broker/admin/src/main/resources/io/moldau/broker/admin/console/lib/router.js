// The location is kept in the fragment, so the console works under any path prefix.
import { useEffect, useState } from "preact/hooks";

/** @param {...(string | number)} segments */
export function href(...segments) {
  return `#/${segments.map(encodeURIComponent).join("/")}`;
}

/** @param {...string} segments */
export function navigate(...segments) {
  location.hash = href(...segments);
}

function currentSegments() {
  try {
    return location.hash.replace(/\?.*/, "").slice(2).split("/").map(decodeURIComponent);
  } catch {
    return ["malformed"];
  }
}

/** Returns the parameters that follow the segments. */
export function currentParameters() {
  return Object.fromEntries(new URLSearchParams(location.hash.replace(/^[^?]*/, "")));
}

/**
 * Stores the state of a screen in its location, without an entry in the browser's history.
 * @param {Record<string, string>} parameters those that are empty are omitted
 */
export function replaceParameters(parameters) {
  const query = new URLSearchParams(Object.entries(parameters).filter(([, value]) => value !== ""));
  history.replaceState(null, "", location.hash.replace(/\?.*/, "") + (query.size > 0 ? `?${query}` : ""));
}

/** Returns a number that changes when the user follows a link or enters another location. */
export function useNavigationCount() {
  const [count, setCount] = useState(0);
  useEffect(() => {
    const update = () => setCount((old) => old + 1);
    addEventListener("hashchange", update);
    return () => removeEventListener("hashchange", update);
  }, []);
  return count;
}

/** Returns the decoded segments of the current location. */
export function useLocation() {
  const [segments, setSegments] = useState(currentSegments);
  useEffect(() => {
    const update = () => setSegments(currentSegments());
    addEventListener("hashchange", update);
    update();
    return () => removeEventListener("hashchange", update);
  }, []);
  return segments;
}

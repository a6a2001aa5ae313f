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
    return location.hash.slice(2).split("/").map(decodeURIComponent);
  } catch {
    return ["malformed"];
  }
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

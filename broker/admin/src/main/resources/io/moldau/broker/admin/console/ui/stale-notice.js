import { useEffect, useLayoutEffect, useState } from "preact/hooks";
import { apiEvents } from "../lib/api.js";
import { div, span, strong } from "../lib/dom.js";
import { localTime, relativeTime } from "../lib/format.js";
import { pageStaleness } from "../lib/polling.js";
import { notice } from "./parts.js";
import { escaped } from "./text.js";

/** Says that something on the page is not current, since when and why. The style sheet then removes the colors. */
export function StaleNotice() {
  const [, setRevision] = useState(0);
  const update = () => setRevision((old) => old + 1);
  const staleness = pageStaleness();
  useLayoutEffect(() => {
    apiEvents.addEventListener("staleness", update);
    return () => apiEvents.removeEventListener("staleness", update);
  }, []);
  useEffect(() => {
    const timer = staleness ? setInterval(update, 1000) : undefined;
    return () => clearInterval(timer);
  }, [staleness === null]);
  if (!staleness) {
    return null;
  }
  const { reason, loadedAtMs } = staleness;
  return div(
    "stale-notice",
    notice(
      "warning",
      // The age is outside the status, or a screen reader would announce it every second.
      span({ role: "status" }, strong(null, "This page is not current. "), escaped(reason)),
      loadedAtMs !== null && ` Last current at ${localTime(loadedAtMs).slice(11, 19)} (${relativeTime(loadedAtMs)}).`,
    ),
  );
}

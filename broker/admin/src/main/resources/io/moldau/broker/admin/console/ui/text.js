// Shows text that clients control: names, keys, values and messages that quote them.
import { a, bdi, span, time } from "../lib/dom.js";
import { isoTime, localTime, relativeTime, UNKNOWN } from "../lib/format.js";
import { href } from "../lib/router.js";

const INVISIBLE = /([\p{Cc}\p{Bidi_Control}\u200b\u2028\u2029\ufeff])/u;

/** @type {Record<string, string>} */
const NAMED_ESCAPES = { "\n": "\\n", "\r": "\\r", "\t": "\\t" };

/**
 * Replaces control characters, and those that reorder or hide text, by visible escapes.
 * @param {string} value
 * @param {boolean} multiline whether to keep line feeds and tabs
 */
export function escaped(value, multiline = false) {
  return value.split(INVISIBLE).map((part, i) => {
    if (i % 2 === 0 || (multiline && (part === "\n" || part === "\t"))) {
      return part;
    }
    return span(
      { class: "escape", dir: "ltr" },
      NAMED_ESCAPES[part] ?? `\\u${part.charCodeAt(0).toString(16).padStart(4, "0")}`,
    );
  });
}

/**
 * Isolates the text, so that its writing direction does not affect its neighbours.
 * @param {string | null} value
 */
export function text(value) {
  return value === null || value === "" ? muted(UNKNOWN) : bdi("text", escaped(value));
}

/** @param {import("../lib/dom.js").Children} children */
export function muted(children) {
  return span("muted", children);
}

/** @param {string | null} value */
export function mono(value) {
  return span("mono", text(value));
}

/** @param {string} name */
export function topicLink(name) {
  return a({ class: "name", href: href("topics", name) }, text(name));
}

/** @param {string} id */
export function groupLink(id) {
  return a({ class: "name", href: href("groups", id) }, text(id));
}

/**
 * Shows a time as a distance from now, with the date as its tooltip.
 * @param {number | null} ms
 */
export function ago(ms) {
  return ms === null || ms < 0
    ? muted(UNKNOWN)
    : time({ class: "nowrap", dateTime: isoTime(ms), title: localTime(ms) }, relativeTime(ms));
}

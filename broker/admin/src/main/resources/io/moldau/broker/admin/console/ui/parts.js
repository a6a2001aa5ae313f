// Small building blocks of the screens.
import { h } from "preact";
import { useEffect, useState } from "preact/hooks";
import { a, button, code, dd, div, dl, dt, h1, h2, header, nav, p, section, span, strong } from "../lib/dom.js";
import { icon } from "./icons.js";
import { escaped, text } from "./text.js";

/** @typedef {import("../lib/dom.js").Children} Children */
/** @typedef {import("./icons.js").IconName} IconName */
/** @typedef {"ok" | "warning" | "critical" | "info" | "neutral"} Tone */

const COPIED_MS = 1500;

/**
 * @param {Children} label
 * @param {Tone} tone
 */
export function badge(label, tone = "neutral") {
  return span(`badge ${tone}`, label);
}

/**
 * @param {string} label
 * @param {() => void} onClick
 * @param {{icon?: IconName, style?: "primary" | "danger" | "small", disabled?: boolean}} options
 */
export function action(label, onClick, options = {}) {
  return button(
    { type: "button", class: `button ${options.style ?? ""}`, onClick, disabled: options.disabled },
    options.icon && icon(options.icon),
    label,
  );
}

/**
 * @param {IconName} name
 * @param {string} label read by screen readers and shown as the tooltip
 * @param {() => void} onClick
 */
export function iconAction(name, label, onClick, disabled = false) {
  return button(
    { type: "button", class: "icon-button", "aria-label": label, title: label, onClick, disabled },
    icon(name),
  );
}

/** @param {{value: string, label: string}} props */
export function CopyButton({ value, label }) {
  const [copied, setCopied] = useState(false);
  useEffect(() => {
    const timer = setTimeout(() => setCopied(false), COPIED_MS);
    return () => clearTimeout(timer);
  }, [copied]);
  // The clipboard exists only on HTTPS and on loopback addresses.
  return navigator.clipboard
    ? iconAction(copied ? "check" : "copy", copied ? "Copied" : label, () =>
        navigator.clipboard.writeText(value).then(
          () => setCopied(true),
          () => setCopied(false),
        ),
      )
    : null;
}

/**
 * Shows the command that does the same as a view or an action.
 * @param {string} command
 */
export function commandLine(command) {
  return div(
    "command",
    icon("terminal"),
    code({ dir: "ltr" }, command),
    h(CopyButton, { value: command, label: "Copy the command" }),
  );
}

/**
 * The heading of a screen, which also names the browser tab.
 * @param {{title: string, parent?: [string, string], detail?: Children, children?: Children}} props
 *   `parent` is the label and the target of the link back, and `children` are the actions
 */
export function PageHeader({ title, parent, detail, children }) {
  useEffect(() => {
    document.title = `${title} · Moldau`;
  }, [title]);
  return header(
    "page-header",
    div(
      "page-title",
      parent && a({ class: "back", href: parent[1] }, icon("left"), parent[0]),
      h1(null, text(title)),
      detail && div("page-detail", detail),
    ),
    div("actions", children),
  );
}

/**
 * @param {string} current
 * @param {[key: string, label: string, target: string][]} entries
 */
export function tabs(current, entries) {
  return nav(
    { class: "tabs", "aria-label": "Sections" },
    entries.map(([key, label, target]) =>
      a({ href: target, "aria-current": key === current ? "page" : undefined }, label),
    ),
  );
}

/** @param {[label: string, value: Children, detail?: Children][]} entries */
export function stats(entries) {
  return dl(
    "stats",
    entries.map(([label, value, detail]) =>
      div("stat", dt(null, label), dd(null, value, detail && span("stat-detail", detail))),
    ),
  );
}

/**
 * @param {string} title
 * @param {...Children} children
 */
export function titled(title, ...children) {
  return section("titled", h2(null, title), ...children);
}

/**
 * @param {Tone} tone
 * @param {...Children} children
 */
export function notice(tone, ...children) {
  /** @type {Record<Tone, IconName>} */
  const icons = { ok: "ok", warning: "warning", critical: "error", info: "error", neutral: "lock" };
  return div(`notice ${tone}`, icon(icons[tone]), div("notice-body", ...children));
}

/** @param {import("../lib/api.js").ApiError | null} error */
export function errorNotice(error) {
  return (
    error && div({ role: "alert" }, notice(error.status === 403 ? "neutral" : "critical", escaped(error.message, true)))
  );
}

/** @param {Api.UnavailableNode[]} nodes */
export function unavailableNotice(nodes) {
  return (
    nodes.length > 0 &&
    notice(
      "warning",
      nodes.map(({ reason }) => p(null, escaped(reason), " This view lacks the figures that it reports.")),
    )
  );
}

/**
 * @param {string} title
 * @param {...Children} children
 */
export function emptyState(title, ...children) {
  return div("empty", icon("empty"), strong(null, title), ...children);
}

export function placeholder() {
  return div({ class: "placeholder", role: "status", "aria-label": "Loading" }, span(null), span(null), span(null));
}

/**
 * A bar that repeats a number next to it, so screen readers skip it.
 * @param {number} fraction
 * @param {Tone} tone
 */
export function meter(fraction, tone = "info") {
  const width = `${fraction > 0 ? Math.max(2, Math.min(100, fraction * 100)) : 0}%`;
  return span({ class: `meter ${tone}`, "aria-hidden": "true" }, span({ style: { width } }));
}

// Form controls. Each has a label, and reports its value as a string.
import { h } from "preact";
import { useId } from "preact/hooks";
import { button, div, fieldset, input, label, legend, option, select, span, textarea } from "../lib/dom.js";
import { icon } from "./icons.js";

/** @typedef {import("../lib/hooks.js").Binding} Binding */
/** @typedef {import("../lib/dom.js").Children} Children */
/** @typedef {readonly (readonly [value: string, label: string])[]} Choices */

/**
 * @typedef {object} InputOptions
 * @property {"text" | "password" | "number" | "datetime-local" | "lines"} [type]
 * @property {Children} [hint]
 * @property {string} [placeholder]
 * @property {string} [pattern]
 * @property {string} [autocomplete]
 * @property {number} [min]
 * @property {number} [rows]
 * @property {boolean} [required]
 * @property {boolean} [disabled]
 */

/** @param {{name: string, hint?: Children, control: (id: string, hintId: string | undefined) => Children}} props */
function Field({ name, hint, control }) {
  const id = useId();
  const hintId = hint ? `${id}-hint` : undefined;
  return div("field", label({ for: id }, name), control(id, hintId), hint && span({ class: "hint", id: hintId }, hint));
}

/** @param {Binding} binding */
function bound({ value, onValue }) {
  /** @param {Event} event */
  const onInput = (event) => onValue(/** @type {HTMLInputElement} */ (event.currentTarget).value);
  return { value, onInput };
}

/**
 * @param {string} name
 * @param {Binding} binding
 * @param {InputOptions} options
 */
export function textField(name, binding, { type = "text", hint, ...attributes } = {}) {
  return h(Field, {
    name,
    hint,
    control: (id, hintId) => {
      /** @type {any} */
      const all = {
        id,
        "aria-describedby": hintId,
        dir: "auto",
        spellcheck: false,
        autocapitalize: "off",
        autocomplete: "off",
        ...bound(binding),
        ...attributes,
      };
      return type === "lines"
        ? textarea({ rows: 4, ...all })
        : input({ ...all, type, step: type === "datetime-local" ? 1 : undefined });
    },
  });
}

/** @param {Choices} choices */
function options(choices) {
  return choices.map(([value, text]) => option({ value }, text));
}

/**
 * @param {string} name
 * @param {Binding} binding
 * @param {Choices} choices
 */
export function selectField(name, binding, choices) {
  return h(Field, { name, control: (id) => select({ id, ...bound(binding) }, options(choices)) });
}

/**
 * A select without a visible label, for toolbars.
 * @param {string} name
 * @param {Binding} binding
 * @param {Choices} choices
 */
export function filterSelect(name, binding, choices) {
  return select({ "aria-label": name, ...bound(binding) }, options(choices));
}

/**
 * @param {string} name
 * @param {Binding} binding
 */
export function searchBox(name, binding) {
  return div(
    "search",
    icon("search"),
    input({ type: "search", "aria-label": name, placeholder: name, dir: "auto", spellcheck: false, ...bound(binding) }),
  );
}

/**
 * @param {string} name
 * @param {boolean} checked
 * @param {(checked: boolean) => void} onChecked
 */
export function checkbox(name, checked, onChecked) {
  return label("checkbox", input({ type: "checkbox", checked, onChange: () => onChecked(!checked) }), name);
}

/**
 * A row of buttons of which one is selected.
 * @param {string} name
 * @param {Binding} binding
 * @param {Choices} choices
 */
export function segmented(name, { value, onValue }, choices) {
  return fieldset(
    "segmented",
    legend("visually-hidden", name),
    choices.map(([each, text]) =>
      button({ type: "button", "aria-pressed": each === value, onClick: () => onValue(each) }, text),
    ),
  );
}

/** An offset, with or without the separators with which the console shows it. */
export const OFFSET = /^\s*(\d+|\d{1,3}(,\d{3})+)\s*$/;

/**
 * Returns null for an empty field.
 * @param {string} value
 */
export function optionalNumber(value) {
  return value === "" ? null : Number(value);
}

/**
 * Parses one `name=value` per line. A line without "=" has an empty value.
 * @param {string} lines
 * @returns {[string, string][]}
 */
export function parsePairs(lines) {
  return lines
    .split("\n")
    .filter((line) => line.trim() !== "")
    .map((line) => {
      const [name = "", ...rest] = line.split("=");
      return [name.trim(), rest.join("=")];
    });
}

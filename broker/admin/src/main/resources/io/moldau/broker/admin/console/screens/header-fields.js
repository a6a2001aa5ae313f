// Edits the headers of a record as a list, so that their order, repeated names and bytes are kept.
import { useState } from "preact/hooks";
import { div } from "../lib/dom.js";
import { base64Of } from "../lib/payload.js";
import { selectField, textField } from "../ui/fields.js";
import { action, iconAction } from "../ui/parts.js";

/** @typedef {{key: string, content: string, encoding: string}} HeaderRow */

/** @type {import("../ui/fields.js").Choices} */
const ENCODINGS = [
  ["text", "Text"],
  ["base64", "Base64"],
  ["null", "Null"],
];

/**
 * @param {Api.RecordHeader} header
 * @returns {HeaderRow}
 */
function rowOf({ key, value }) {
  if (value === null) {
    return { key, content: "", encoding: "null" };
  }
  // An input field drops line breaks, and does not show the other control characters.
  return value.text === null || /\p{Cc}/u.test(value.text)
    ? { key, content: base64Of(value), encoding: "base64" }
    : { key, content: value.text, encoding: "text" };
}

/** @param {HeaderRow} row */
function headerOf({ key, content, encoding }) {
  if (encoding === "null") {
    return { key, value: null };
  }
  return { key, value: encoding === "text" ? { text: content } : { base64: content.replaceAll(/\s/g, "") } };
}

/**
 * Returns the headers and their controls.
 * @param {Api.RecordHeader[]} initial
 */
export function useHeaderFields(initial) {
  const [rows, setRows] = useState(() => initial.map(rowOf));
  /**
   * @param {HeaderRow} row
   * @param {number} index
   */
  const controlsOf = (row, index) => {
    /** @param {keyof HeaderRow} field */
    const bind = (field) => ({
      value: row[field],
      onValue: (/** @type {string} */ value) =>
        setRows((old) => old.map((each, i) => (i === index ? { ...each, [field]: value } : each))),
    });
    const number = index + 1;
    return div(
      "header-row",
      textField(`Header ${number}`, bind("key"), { required: index >= initial.length }),
      textField(`Value of header ${number}`, bind("content"), { disabled: row.encoding === "null" }),
      selectField(`Encoding ${number}`, bind("encoding"), ENCODINGS),
      iconAction("close", `Remove header ${number}`, () => setRows((old) => old.filter((_, i) => i !== index))),
    );
  };
  const add = () => setRows((old) => [...old, { key: "", content: "", encoding: "text" }]);
  return {
    headers: rows.map(headerOf),
    controls: [rows.map(controlsOf), div(null, action("Add a header", add, { icon: "plus", style: "small" }))],
  };
}

// Converts keys, values and headers for display.

const JSON_TOKEN = /"(?:[^"\\]|\\.)*"|[{}[\],:]|[^\s{}[\],:"]+/g;
const HEX_ROW_BYTES = 16;
const INDENT_LEVELS_MAX = 40;

/** @param {Api.RecordData} data */
export function bytesOf(data) {
  return data.text === null
    ? Uint8Array.from(atob(data.base64 ?? ""), (character) => character.charCodeAt(0))
    : new TextEncoder().encode(data.text);
}

/** @param {Api.RecordData} data */
export function base64Of(data) {
  return data.base64 ?? btoa(Array.from(bytesOf(data), (byte) => String.fromCharCode(byte)).join(""));
}

/**
 * Returns the bytes as text, with U+FFFD for those that are not UTF-8.
 * @param {Api.RecordData} data
 */
export function textOf(data) {
  return data.text ?? new TextDecoder().decode(bytesOf(data));
}

/** @param {Uint8Array} bytes */
export function hex(bytes) {
  return Array.from(bytes, (byte) => byte.toString(16).padStart(2, "0")).join(" ");
}

/**
 * Returns rows of an offset, bytes and their ASCII characters.
 * @param {Uint8Array} bytes
 */
export function hexDump(bytes) {
  const rows = [];
  for (let start = 0; start < bytes.length; start += HEX_ROW_BYTES) {
    const row = bytes.subarray(start, start + HEX_ROW_BYTES);
    const ascii = Array.from(row, (byte) => (byte >= 32 && byte < 127 ? String.fromCharCode(byte) : "."));
    rows.push(`${start.toString(16).padStart(6, "0")}  ${hex(row).padEnd(HEX_ROW_BYTES * 3)} ${ascii.join("")}`);
  }
  return rows.join("\n");
}

/** @param {string} text */
export function isJson(text) {
  try {
    return /^\s*[[{]/.test(text) && JSON.parse(text) !== undefined;
  } catch {
    return false;
  }
}

/** @typedef {{kind: "name" | "string" | "literal" | "syntax", text: string}} JsonToken */

/**
 * Splits valid JSON into tokens. Numbers keep their digits, because parsing them would round those
 * above 2^53.
 * @param {string} text
 * @param {boolean} indent whether to put each member on a line of its own
 * @returns {JsonToken[]}
 */
export function jsonTokens(text, indent) {
  const tokens = text.match(JSON_TOKEN) ?? [];
  let depth = 0;
  const newline = () => (indent ? `\n${"  ".repeat(Math.min(depth, INDENT_LEVELS_MAX))}` : "");
  return tokens.map((token, i) => {
    if (token === "{" || token === "[") {
      depth++;
      return { kind: "syntax", text: token + (/^[}\]]$/.test(tokens[i + 1] ?? "") ? "" : newline()) };
    }
    if (token === "}" || token === "]") {
      depth--;
      return { kind: "syntax", text: (/^[{[]$/.test(tokens[i - 1] ?? "") ? "" : newline()) + token };
    }
    if (token === "," || token === ":") {
      return { kind: "syntax", text: token + (token === "," && indent ? newline() : " ") };
    }
    if (token.startsWith('"')) {
      return { kind: tokens[i + 1] === ":" ? "name" : "string", text: token };
    }
    return { kind: "literal", text: token };
  });
}

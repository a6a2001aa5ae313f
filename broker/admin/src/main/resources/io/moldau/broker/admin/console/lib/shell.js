// Builds command lines that are safe to paste into bash or zsh, whatever a name contains.

const INVISIBLE = /[\p{Cc}\p{Bidi_Control}\u2028\u2029]/u;

/** @param {string} character */
function escapeCharacter(character) {
  if (INVISIBLE.test(character)) {
    const hex = [...new TextEncoder().encode(character)].map((byte) => byte.toString(16).padStart(2, "0"));
    return hex.map((byte) => `\\x${byte}`).join("");
  }
  return character === "'" || character === "\\" ? `\\${character}` : character;
}

/** @param {string} word */
export function quote(word) {
  if (/^[\w@%+:,./-][\w@%+=:,./-]*$/.test(word)) {
    return word;
  }
  return INVISIBLE.test(word) ? `$'${[...word].map(escapeCharacter).join("")}'` : `'${word.replaceAll("'", "'\\''")}'`;
}

/** @typedef {string | number | boolean | null | undefined | string[]} OptionValue */

/**
 * Returns a command line. An option that is null, false or empty is omitted, and a list repeats it.
 * @param {string} name the subcommands, such as "topics delete"
 * @param {string[]} operands
 * @param {Record<string, OptionValue>} options
 */
export function moldau(name, operands = [], options = {}) {
  const flags = Object.entries(options).flatMap(([option, value]) =>
    [value].flat().flatMap((each) => {
      if (each === true) {
        return [option];
      }
      if (each === null || each === undefined || each === false || each === "") {
        return [];
      }
      // A value such as "--cluster" would be read as the next option.
      const word = quote(String(each));
      return /^-\D/.test(String(each)) ? [`${option}=${word}`] : [option, word];
    }),
  );
  const quoted = operands.map(quote);
  const ordered = operands.some((operand) => operand.startsWith("-"))
    ? [...flags, "--", ...quoted]
    : [...quoted, ...flags];
  return ["moldau", name, ...ordered].join(" ");
}

// The formats of keys and values, and the commands that read and write the same records as the console.
import { isoTime } from "./format.js";
import { moldau, quote } from "./shell.js";

/** @typedef {Api.Routes["GET /topics/{topic}/export"]["request"]} Query */
/** @typedef {Exclude<Api.Routes["POST /topics/{topic}/records"]["request"]["value"], undefined>} NewData */

/** @type {Record<Api.DecodedData["format"], string>} */
export const FORMATS = {
  auto: "Detect",
  text: "Text",
  json: "JSON",
  int16: "Int16",
  int32: "Int32",
  int64: "Int64",
  float32: "Float32",
  float64: "Float64",
  uuid: "UUID",
  hex: "Hex",
  base64: "Base64",
  avro: "Avro",
  protobuf: "Protobuf",
  json_schema: "JSON Schema",
};

/** @param {string | null | undefined} format */
export function hasSchema(format) {
  return format === "avro" || format === "protobuf" || format === "json_schema";
}

/**
 * @param {Query} query
 * @param {{live?: boolean, uncommitted?: boolean, format?: string, count?: number | null}} options
 */
export function consumeCommand(query, { live = false, uncommitted = false, format = "json", count = null }) {
  const { topic, partition, from, offset, timestampMs, search, searchIn, filter, undecodable } = query;
  // The command cannot read backward, so it searches all records.
  const newest = search || filter || undecodable ? "beginning" : "-50";
  const starts = { newest, oldest: "beginning", offset, time: `@${isoTime(timestampMs ?? 0)}` };
  return moldau("consume", [topic], {
    "-p": partition,
    "-o": live ? "end" : starts[from ?? "newest"],
    "-e": !live,
    "-c": count,
    "--search": search,
    "--search-in": searchIn === "all" ? null : searchIn,
    "--filter": filter,
    "--undecodable": undecodable,
    "--key-format": query.keyFormat,
    "--value-format": query.valueFormat,
    "-X": uncommitted ? "isolation.level=read_uncommitted" : null,
    "--format": format,
  });
}

/**
 * @param {string} name
 * @param {NewData | undefined} data
 */
function field(name, data) {
  return typeof data?.base64 === "string" ? { [`${name}Base64`]: data.base64 } : { [name]: data?.text ?? null };
}

/**
 * @param {string} name
 * @param {NewData | undefined} data
 */
function encodingOptions(name, data) {
  return {
    [`--${name}-format`]: data?.encoding?.format,
    [`--${name}-schema-id`]: data?.encoding?.schemaId,
    [`--${name}-subject`]: data?.encoding?.subject,
    [`--${name}-message`]: data?.encoding?.messageType,
  };
}

/** @param {Api.Routes["POST /topics/{topic}/records"]["request"]} request */
export function produceCommand({ topic, partition, key, value, headers }) {
  const record = {
    ...(key ? field("key", key) : {}),
    ...field("value", value),
    ...(headers?.length ? { headers: headers.map((each) => ({ name: each.key, ...field("value", each.value) })) } : {}),
  };
  const options = {
    "-p": partition,
    "--format": "json",
    ...encodingOptions("key", key),
    ...encodingOptions("value", value),
  };
  return `printf '%s\\n' ${quote(JSON.stringify(record))} | ${moldau("produce", [topic], options)}`;
}

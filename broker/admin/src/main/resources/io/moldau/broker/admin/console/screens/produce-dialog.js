import { h } from "preact";
import { useState } from "preact/hooks";
import { call } from "../lib/api.js";
import { div } from "../lib/dom.js";
import { count } from "../lib/format.js";
import { useFields } from "../lib/hooks.js";
import { FORMATS, hasSchema, produceCommand } from "../lib/record-commands.js";
import { checkbox, optionalNumber, parsePairs, selectField, textField } from "../ui/fields.js";
import { ActionDialog, toast } from "../ui/overlays.js";

/** @type {import("../ui/fields.js").Choices} */
const ENCODINGS = Object.entries({ ...FORMATS, auto: "Topic's schema, or text" });

/** @param {Api.Produced} produced */
function confirmProduced({ topic, partition, offset }) {
  toast(`Produced to ${topic}, partition ${partition}, at offset ${count(offset)}.`);
}

/**
 * Returns the form in which data can be edited without a change of its other bytes.
 * @param {Api.RecordData} data
 * @param {RegExp} lost the characters that the input field changes
 */
function editable(data, lost) {
  const { decoded, schemaId, text } = data;
  const bytes = data.base64 ?? toBase64(text ?? "");
  if (decoded && decoded.format !== "json" && !decoded.truncated && !lost.test(decoded.text)) {
    const message = (decoded.format === "protobuf" && decoded.typeName) || "";
    return { content: decoded.text, encoding: decoded.format, schema: String(schemaId ?? ""), message, bytes };
  }
  return text === null || text === "" || lost.test(text)
    ? { content: bytes, encoding: "base64", schema: "", message: "", bytes }
    : { content: text, encoding: schemaId === null ? "auto" : "text", schema: "", message: "", bytes };
}

/** @param {string} text */
function toBase64(text) {
  return btoa(Array.from(new TextEncoder().encode(text), (byte) => String.fromCharCode(byte)).join(""));
}

/**
 * @param {string} encoding
 * @param {string} content
 * @param {string} schema an id or a subject
 * @param {string} messageType
 * @param {ReturnType<typeof editable> | null} original what the form was filled with
 * @returns {import("../lib/record-commands.js").NewData}
 */
function newData(encoding, content, schema, messageType, original) {
  if (encoding === "null") {
    return null;
  }
  if (encoding === "auto" || encoding === "base64") {
    return encoding === "auto" ? { text: content } : { base64: content.replaceAll(/\s/g, "") };
  }
  const bytes = original?.encoding === encoding && encoding !== "text" ? original.bytes : null;
  if (
    bytes !== null &&
    original?.content === content &&
    original.schema === schema &&
    original.message === messageType
  ) {
    return { base64: bytes };
  }
  const format = /** @type {Api.DecodedData["format"]} */ (encoding);
  const name = hasSchema(format) ? schema.trim() : "";
  const isId = /^\d+$/.test(name);
  return {
    text: content,
    encoding: {
      format,
      schemaId: isId ? Number(name) : null,
      subject: isId ? null : name || null,
      messageType: (format === "protobuf" && messageType.trim()) || null,
      originalBase64: bytes,
    },
  };
}

/**
 * Returns true if a header survives as a `name=value` line.
 * @param {Api.RecordHeader} header
 */
function isEditable({ key, value }) {
  return /^[^=\s]+$/.test(key) && typeof value?.text === "string" && !/[\r\n]/.test(value.text);
}

/** @param {{topic: string, record?: Api.TopicRecord, onProduced: () => void}} props `record` fills the form */
export function ProduceDialog({ topic, record, onProduced }) {
  const key = record?.key ? editable(record.key, /[\r\n]/) : null;
  const value = record?.value ? editable(record.value, /\r/) : null;
  const [fields, bind] = useFields({
    partition: "",
    key: key?.content ?? "",
    keyEncoding: key?.encoding ?? "auto",
    keySchema: key?.schema ?? "",
    keyMessage: key?.message ?? "",
    value: value?.content ?? "",
    valueEncoding: value?.encoding ?? (record ? "null" : "auto"),
    valueSchema: value?.schema ?? "",
    valueMessage: value?.message ?? "",
    headers: (record?.headers ?? [])
      .filter(isEditable)
      .map((header) => `${header.key}=${header.value?.text}`)
      .join("\n"),
  });
  const [keepOthers, setKeepOthers] = useState(true);
  const [acceptsGuess, setAcceptsGuess] = useState(false);
  const others = (record?.headers ?? []).filter((header) => !isEditable(header));
  const kept = (keepOthers ? others : []).map((header) => ({
    key: header.key,
    value: header.value && { text: header.value.text, base64: header.value.base64 },
  }));
  const hasKey = fields.key !== "" || record?.key?.sizeBytes === 0;
  // The record's producer may have another partitioner, as librdkafka has.
  const hasSameKey =
    key !== null &&
    fields.key === key.content &&
    fields.keyEncoding === key.encoding &&
    fields.keySchema === (key.schema ?? "") &&
    fields.keyMessage === (key.message ?? "");
  const formerPartition = hasSameKey ? (record?.partition ?? null) : null;
  const request = {
    topic,
    partition: optionalNumber(fields.partition) ?? formerPartition,
    key: hasKey ? newData(fields.keyEncoding, fields.key, fields.keySchema, fields.keyMessage, key) : null,
    value: newData(fields.valueEncoding, fields.value, fields.valueSchema, fields.valueMessage, value),
    headers: [...parsePairs(fields.headers).map(([name, text]) => ({ key: name, value: { text } })), ...kept],
  };
  const guesses = /** @type {const} */ (["key", "value"]).flatMap((part) => {
    const decoded = record?.[part]?.decoded;
    return decoded?.guessed && request[part]?.encoding?.format === decoded.format
      ? [`the ${part} as ${FORMATS[decoded.format]}`]
      : [];
  });
  const disabled = guesses.length > 0 && !acceptsGuess;
  const run = async () => {
    confirmProduced(await call("POST /topics/{topic}/records", request));
    onProduced();
  };
  /**
   * @param {"key" | "value"} part
   * @param {string} label
   */
  const schemaFields = (part, label) =>
    hasSchema(fields[`${part}Encoding`]) &&
    div(
      "field-row",
      textField(`${label} schema`, bind(`${part}Schema`), {
        placeholder: `${topic}-${part}`,
        hint: "A schema id, or a subject for its latest version.",
      }),
      fields[`${part}Encoding`] === "protobuf" &&
        textField(`${label} message type`, bind(`${part}Message`), { hint: "Needed if the schema has several." }),
    );
  return h(
    ActionDialog,
    { title: "Produce a record", submit: "Produce", wide: true, command: produceCommand(request), run, disabled },
    div(
      "field-row uneven",
      textField("Key", bind("key"), { placeholder: "None" }),
      selectField("Key encoding", bind("keyEncoding"), ENCODINGS),
    ),
    schemaFields("key", "Key"),
    div(
      "field-row uneven",
      textField("Value", bind("value"), { type: "lines", disabled: fields.valueEncoding === "null" }),
      selectField("Value encoding", bind("valueEncoding"), [...ENCODINGS, ["null", "Null"]]),
    ),
    schemaFields("value", "Value"),
    div(
      "field-row uneven",
      textField("Headers", bind("headers"), { type: "lines", hint: "One name=value per line." }),
      textField("Partition", bind("partition"), {
        type: "number",
        min: 0,
        placeholder: formerPartition === null ? "By key" : `${formerPartition}, as before`,
      }),
    ),
    guesses.length > 0 && checkbox(`Encode ${guesses.join(" and ")}, which is a guess`, acceptsGuess, setAcceptsGuess),
    others.length > 0 &&
      checkbox(`Also copy the headers that are not one line of text (${others.length})`, keepOthers, setKeepOthers),
  );
}

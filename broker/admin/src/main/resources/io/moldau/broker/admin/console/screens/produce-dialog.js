import { h } from "preact";
import { useState } from "preact/hooks";
import { call } from "../lib/api.js";
import { div } from "../lib/dom.js";
import { count } from "../lib/format.js";
import { useFields } from "../lib/hooks.js";
import { storedOnce } from "../lib/idempotence.js";
import { base64Of } from "../lib/payload.js";
import { FORMATS, hasSchema, produceCommand } from "../lib/record-commands.js";
import { checkbox, optionalNumber, selectField, textField } from "../ui/fields.js";
import { ActionDialog, toast } from "../ui/overlays.js";
import { useHeaderFields } from "./header-fields.js";

/** @type {import("../ui/fields.js").Choices} */
const ENCODINGS = Object.entries({ ...FORMATS, auto: "Automatic" });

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
  const bytes = base64Of(data);
  if (decoded && decoded.format !== "json" && !decoded.truncated && !lost.test(decoded.text)) {
    const message = (decoded.format === "protobuf" && decoded.typeName) || "";
    return { content: decoded.text, encoding: decoded.format, schema: String(schemaId ?? ""), message, bytes };
  }
  return text === null || text === "" || lost.test(text)
    ? { content: bytes, encoding: "base64", schema: "", message: "", bytes }
    : { content: text, encoding: schemaId === null ? "auto" : "text", schema: "", message: "", bytes };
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
 * @param {object} props
 * @param {string} props.topic
 * @param {string} props.topicId that of the topic that the page shows
 * @param {Api.TopicRecord} [props.record] fills the form
 * @param {() => void} props.onProduced
 */
export function ProduceDialog({ topic, topicId, record, onProduced }) {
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
  });
  const { headers, controls: headerControls } = useHeaderFields(record?.headers ?? []);
  const [acceptsGuess, setAcceptsGuess] = useState(false);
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
    headers,
  };
  const guesses = /** @type {const} */ (["key", "value"]).flatMap((part) => {
    const decoded = record?.[part]?.decoded;
    return decoded?.guessed && request[part]?.encoding?.format === decoded.format
      ? [`the ${part} as ${FORMATS[decoded.format]}`]
      : [];
  });
  const disabled = guesses.length > 0 && !acceptsGuess;
  const run = storedOnce(topic, async (idempotenceToken) => {
    confirmProduced(await call("POST /topics/{topic}/records", { ...request, topicId, idempotenceToken }));
    onProduced();
  });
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
      textField("Value", bind("value"), {
        type: "lines",
        disabled: fields.valueEncoding === "null",
        hint:
          fields.valueEncoding === "auto" && "Encoded with the topic's schema if it has one, and otherwise as text.",
      }),
      selectField("Value encoding", bind("valueEncoding"), [...ENCODINGS, ["null", "Null"]]),
    ),
    schemaFields("value", "Value"),
    headerControls,
    textField("Partition", bind("partition"), {
      type: "number",
      min: 0,
      placeholder: formerPartition === null ? "By key" : `${formerPartition}, as before`,
    }),
    guesses.length > 0 && checkbox(`Encode ${guesses.join(" and ")}, which is a guess`, acceptsGuess, setAcceptsGuess),
  );
}

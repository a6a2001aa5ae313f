import { h } from "preact";
import { useState } from "preact/hooks";
import { call, urlOf } from "../lib/api.js";
import { div, p } from "../lib/dom.js";
import { count } from "../lib/format.js";
import { useFields } from "../lib/hooks.js";
import { moldau, quote } from "../lib/shell.js";
import { checkbox, optionalNumber, parsePairs, selectField, textField } from "../ui/fields.js";
import { ActionDialog, toast } from "../ui/overlays.js";

/** @type {import("../ui/fields.js").Choices} */
const ENCODINGS = [
  ["text", "Text"],
  ["base64", "Base64"],
  ["null", "Null"],
];

/** @param {Api.Produced} produced */
function confirmProduced({ topic, partition, offset }) {
  toast(`Produced to ${topic}, partition ${partition}, at offset ${count(offset)}.`);
}

/** @param {Api.RecordData | null} data */
function encodingOf(data) {
  if (data === null) {
    return "null";
  }
  return data.text === null ? "base64" : "text";
}

/**
 * @param {string} encoding
 * @param {string} content
 */
function newData(encoding, content) {
  if (encoding === "null") {
    return null;
  }
  return encoding === "text" ? { text: content } : { base64: content.replaceAll(/\s/g, "") };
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
  const [fields, bind] = useFields({
    partition: "",
    key: record?.key?.text ?? record?.key?.base64 ?? "",
    keyEncoding: record?.key ? encodingOf(record.key) : "text",
    value: record?.value?.text ?? record?.value?.base64 ?? "",
    valueEncoding: record ? encodingOf(record.value) : "text",
    headers: (record?.headers ?? [])
      .filter(isEditable)
      .map(({ key, value }) => `${key}=${value?.text}`)
      .join("\n"),
  });
  const [keepOthers, setKeepOthers] = useState(true);
  const others = (record?.headers ?? []).filter((header) => !isEditable(header));
  const pairs = parsePairs(fields.headers);
  const run = async () => {
    const kept = (keepOthers ? others : []).map(({ key, value }) => ({
      key,
      value: value && { text: value.text, base64: value.base64 },
    }));
    confirmProduced(
      await call("POST /topics/{topic}/records", {
        topic,
        partition: optionalNumber(fields.partition),
        key: fields.key === "" ? null : newData(fields.keyEncoding, fields.key),
        value: newData(fields.valueEncoding, fields.value),
        headers: [...pairs.map(([key, text]) => ({ key, value: { text } })), ...kept],
      }),
    );
    onProduced();
  };
  const isNull = fields.valueEncoding === "null";
  // The command produces each line as a record.
  const line = quote(isNull ? "" : fields.value.replaceAll(/\s*\n\s*/g, " "));
  const source = fields.valueEncoding === "base64" ? `echo ${line} | base64 -d` : `printf '%s\\n' ${line}`;
  const options = { "-p": fields.partition, "-k": fields.key, "-H": pairs.map((pair) => pair.join("=")), "-Z": isNull };
  return h(
    ActionDialog,
    {
      title: "Produce a record",
      submit: "Produce",
      wide: true,
      command: `${source} | ${moldau("produce", [topic], options)}`,
      run,
    },
    div(
      "field-row uneven",
      textField("Key", bind("key"), { placeholder: "None" }),
      selectField("Key encoding", bind("keyEncoding"), ENCODINGS.slice(0, 2)),
    ),
    div(
      "field-row uneven",
      textField("Value", bind("value"), { type: "lines", disabled: isNull }),
      selectField("Value encoding", bind("valueEncoding"), ENCODINGS),
    ),
    div(
      "field-row uneven",
      textField("Headers", bind("headers"), { type: "lines", hint: "One name=value per line." }),
      textField("Partition", bind("partition"), { type: "number", min: 0, placeholder: "By key" }),
    ),
    others.length > 0 &&
      checkbox(`Also copy the headers that are not one line of text (${others.length})`, keepOthers, setKeepOthers),
  );
}

/** @param {{query: Api.Routes["GET /topics/{topic}/export"]["request"], command: string}} props */
export function ExportDialog({ query, command }) {
  const [{ format, limit }, bind] = useFields({ format: "jsonl", limit: "10000" });
  const run = async () => {
    // A failed download shows no reason, so the request is tried first.
    await call("GET /topics/{topic}/records", { ...query, search: null, limit: 1 });
    const link = document.createElement("a");
    link.href = urlOf("GET /topics/{topic}/export", {
      ...query,
      format: format === "csv" ? "csv" : "jsonl",
      limit: Number(limit),
    });
    link.download = `${query.topic}.${format}`;
    link.click();
  };
  return h(
    ActionDialog,
    {
      title: "Export records",
      submit: "Download",
      command: `${command} -c ${quote(limit)} > ${quote(`./${query.topic}.jsonl`)}`,
      run,
    },
    p(null, "The file has the records of the current position, partition and search."),
    div(
      "field-row",
      selectField("Format", bind("format"), [
        ["jsonl", "JSON Lines"],
        ["csv", "CSV"],
      ]),
      textField("Most records", bind("limit"), { type: "number", min: 1, required: true }),
    ),
  );
}

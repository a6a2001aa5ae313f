// Checks a schema against a subject, and registers it. Both are requests of the registry's own API.
import { h } from "preact";
import { useState } from "preact/hooks";
import { call } from "../lib/api.js";
import { div, li, ul } from "../lib/dom.js";
import { useFields, usePreview } from "../lib/hooks.js";
import { navigate } from "../lib/router.js";
import { moldau } from "../lib/shell.js";
import { checkbox, selectField, textField } from "../ui/fields.js";
import { ActionDialog, toast } from "../ui/overlays.js";
import { commandLine, errorNotice, notice, placeholder } from "../ui/parts.js";
import { text } from "../ui/text.js";

/** @type {import("../ui/fields.js").Choices} */
const TYPES = [
  ["AVRO", "Avro"],
  ["PROTOBUF", "Protobuf"],
  ["JSON", "JSON Schema"],
];

/** @type {Record<string, string>} */
const FILES = { AVRO: "schema.avsc", PROTOBUF: "schema.proto", JSON: "schema.json" };

const REFERENCE = /^(.+?)=(.+):(\d{1,9})$/;

/** @param {string[]} problems */
function verdict(problems) {
  if (problems.length === 0) {
    return notice("ok", "The schema is valid, and the subject's compatibility level accepts it.");
  }
  return notice(
    "critical",
    problems[0]?.startsWith("Invalid schema")
      ? "The schema is not valid."
      : "The schema is incompatible with the subject.",
    ul(
      null,
      problems.map((each) => li(null, text(each))),
    ),
  );
}

/** @param {{from?: Api.SubjectDetail}} props `from` fills the form for a new version of its subject */
export function RegisterSchemaDialog({ from }) {
  const [fields, bind] = useFields({
    subject: from?.summary.subject ?? "",
    type: from?.type ?? "AVRO",
    schema: from?.schema ?? "",
    references: (from?.references ?? []).map((each) => `${each.name}=${each.subject}:${each.version}`).join("\n"),
  });
  const [normalize, setNormalize] = useState(false);
  const subject = fields.subject.trim();
  const lines = fields.references.split("\n").flatMap((line) => line.trim() || []);
  const references = lines.map((line) => REFERENCE.exec(line));
  const problem =
    ((subject === "" || fields.schema.trim() === "") && "Enter a subject and a schema to check it.") ||
    (references.includes(null) && "Write each reference as NAME=SUBJECT:VERSION.");
  const body = JSON.stringify({
    schemaType: fields.type,
    schema: fields.schema,
    references: references.map((parts) => ({ name: parts?.[1], subject: parts?.[2], version: Number(parts?.[3]) })),
  });
  const versions = `/subjects/${encodeURIComponent(subject)}/versions?normalize=${normalize}`;
  const { data, error, loading } = usePreview(
    "POST /registry",
    problem ? null : { method: "POST", target: `/compatibility${versions}&verbose=true`, body },
  );
  const problems = loading
    ? null
    : /** @type {{messages: string[]} | null} */ (/** @type {unknown} */ (data))?.messages;
  // A subject returns the version that it has for the same schema, so a repetition adds none.
  const run = async () => {
    const response = await call("POST /registry", { method: "POST", target: versions, body });
    const { version, id } = /** @type {{version: number, id: number}} */ (/** @type {unknown} */ (response));
    toast(`The schema is version ${version} of ${subject}, with id ${id}.`);
    navigate("schemas", subject, String(version));
  };
  /** @param {string} verb */
  const command = (verb) =>
    moldau(`schemas ${verb}`, [subject || "SUBJECT", FILES[fields.type] ?? ""], {
      "--reference": lines,
      "--normalize": normalize,
    });
  return h(
    ActionDialog,
    {
      title: "Register a schema",
      submit: "Register",
      wide: true,
      disabled: problems?.length !== 0,
      command: command("register"),
      run,
    },
    div(
      "field-row",
      textField("Subject", bind("subject"), {
        required: true,
        disabled: from !== undefined,
        placeholder: "orders-value",
      }),
      selectField("Type", bind("type"), TYPES),
    ),
    textField("Schema", bind("schema"), { type: "lines", rows: 14, required: true }),
    textField("References", bind("references"), {
      type: "lines",
      rows: 2,
      hint: "One NAME=SUBJECT:VERSION per line, for each import, $ref or Avro type of another subject.",
    }),
    checkbox("Normalize: ignore the order of declarations", normalize, setNormalize),
    div(
      { role: "status" },
      problem ? notice("info", problem) : (errorNotice(error) ?? (problems ? verdict(problems) : placeholder())),
    ),
    commandLine(command("check")),
  );
}

import { Fragment, h } from "preact";
import { a, div, li, p, pre, span, ul } from "../lib/dom.js";
import { count } from "../lib/format.js";
import { useApi, useFields } from "../lib/hooks.js";
import { permitted } from "../lib/permissions.js";
import { href } from "../lib/router.js";
import { moldau } from "../lib/shell.js";
import { filterSelect } from "../ui/fields.js";
import { openDialog } from "../ui/overlays.js";
import {
  action,
  badge,
  CopyButton,
  commandLine,
  emptyState,
  errorNotice,
  notice,
  PageHeader,
  placeholder,
  stats,
  titled,
} from "../ui/parts.js";
import { dataTable, serverList } from "../ui/table.js";
import { ago, escaped, mono, muted, text } from "../ui/text.js";
import { RegisterSchemaDialog } from "./schema-dialog.js";

/** The table of a subject shows this many of its newest versions. */
const VERSIONS_SHOWN = 100;

/** @type {Record<string, string>} */
const LINE_CLASSES = { "+": "added", "-": "removed" };

/**
 * @param {string} subject
 * @param {number} [version]
 */
function subjectLink(subject, version) {
  return version === undefined
    ? a({ class: "name", href: href("schemas", subject) }, text(subject))
    : a({ class: "name", href: href("schemas", subject, version) }, text(subject), ` version ${version}`);
}

export function SubjectsScreen() {
  const { data, error } = useApi("GET /schemas", { limit: 0 });
  const header = h(
    PageHeader,
    { title: "Schemas" },
    data &&
      permitted(
        "POST /registry",
        {},
        action("Register a schema", () => openDialog(RegisterSchemaDialog, {}), { icon: "plus", style: "primary" }),
      ),
  );
  if (!data) {
    const isOff = error?.status === 404;
    return h(
      Fragment,
      null,
      header,
      isOff ? emptyState("No schema registry", p(null, error.message)) : (errorNotice(error) ?? placeholder()),
    );
  }
  return h(
    Fragment,
    null,
    header,
    serverList("GET /schemas", {
      name: "subjects",
      request: {},
      order: { sort: "subject", descending: false },
      columns: [
        { label: "Subject", sort: "subject", style: "wide", cell: (each) => subjectLink(each.subject) },
        { label: "Type", sort: "type", cell: (each) => muted(each.type) },
        { label: "Compatibility", sort: "compatibility", style: "optional", cell: (each) => muted(each.compatibility) },
        {
          label: "Versions",
          sort: "versions",
          style: "number",
          cell: (each) => (each.versions === 0 ? badge("Deleted") : count(each.versions)),
        },
        { label: "Latest id", sort: "latestId", style: "number optional", cell: (each) => each.latestId },
        { label: "Registered", sort: "registeredAtMs", style: "optional", cell: (each) => ago(each.registeredAtMs) },
      ],
      empty: emptyState(
        "No schemas to show",
        p(
          null,
          "A subject appears when you, a serializer or a command register a schema, if you may describe its topic.",
        ),
      ),
      command: "moldau schemas list",
    }),
  );
}

/**
 * @param {number} reader
 * @param {number} writer
 * @param {string[]} problems
 */
function verdict(reader, writer, problems) {
  return problems.length === 0
    ? notice("ok", `Version ${reader} can read the data of version ${writer}.`)
    : notice(
        "warning",
        `Version ${reader} cannot read all data of version ${writer}.`,
        ul(
          null,
          problems.map((each) => li(null, text(each))),
        ),
      );
}

/** @param {{detail: Api.SubjectDetail}} props */
function SchemaText({ detail }) {
  const { subject } = detail.summary;
  const others = detail.versions.map((each) => each.version).filter((each) => each !== detail.version);
  const [{ against }, bind] = useFields({
    against: String(others.filter((each) => each < detail.version).at(-1) ?? ""),
  });
  const compared = useApi(
    "GET /schemas/{subject}",
    against ? { subject, version: detail.version, against: Number(against) } : null,
  );
  const difference = against && !compared.loading ? compared.data?.difference : null;
  const lines = difference?.lines ?? detail.schema.split("\n").map((each) => ` ${each}`);
  return titled(
    `Version ${detail.version}`,
    div(
      "schema-tools",
      others.length > 0 &&
        filterSelect("Compare with", bind("against"), [
          ["", "No comparison"],
          ...others.map((each) => /** @type {const} */ ([String(each), `Changes since version ${each}`])),
        ]),
      muted(["GUID ", mono(detail.guid)]),
      h(CopyButton, { value: detail.schema, label: "Copy the schema" }),
    ),
    detail.references.map((each) => p(null, mono(each.name), " is ", subjectLink(each.subject, each.version))),
    detail.contract.map((each) => p(null, muted(`${each.kind} `), mono(each.name), ": ", text(each.value))),
    against ? errorNotice(compared.error) : null,
    difference && [
      verdict(detail.version, difference.against, difference.backward),
      verdict(difference.against, detail.version, difference.forward),
    ],
    pre(
      { class: "schema", tabIndex: 0 },
      lines.map((each) => span(LINE_CLASSES[each.charAt(0)] ?? null, `${escaped(each)}\n`)),
    ),
    commandLine(
      against
        ? moldau("schemas diff", [subject, against, String(detail.version)])
        : moldau("schemas show", [subject, String(detail.version)]),
    ),
  );
}

/** @param {{subject: string, version: string | undefined}} props */
export function SubjectScreen({ subject, version }) {
  const { data, error } = useApi("GET /schemas/{subject}", { subject, version: version ? Number(version) : null });
  const topic = /^([\w.-]+)-(key|value)$/.exec(subject)?.[1];
  const header = h(
    PageHeader,
    { title: subject, parent: ["Schemas", href("schemas")] },
    data &&
      permitted(
        "POST /registry",
        topic === undefined ? {} : { topic },
        action("New version", () => openDialog(RegisterSchemaDialog, { from: data }), { icon: "plus" }),
      ),
  );
  if (!data) {
    return h(Fragment, null, header, errorNotice(error) ?? placeholder());
  }
  /** @type {import("../ui/table.js").Column<Api.SchemaVersion>[]} */
  const columns = [
    {
      label: "Version",
      style: "wide",
      cell: (each) =>
        div(
          "badges",
          a({ class: "name", href: href("schemas", subject, each.version) }, `Version ${each.version}`),
          each.deleted && badge("Deleted"),
        ),
    },
    { label: "Id", style: "number", cell: (each) => each.id },
    { label: "Registered", style: "nowrap", cell: (each) => ago(each.registeredAtMs) },
  ];
  return h(
    Fragment,
    null,
    header,
    errorNotice(error),
    stats([
      ["Type", data.type],
      ["Schema id", String(data.id)],
      ["Compatibility", data.summary.compatibility],
      ["Mode", data.summary.mode],
    ]),
    h(SchemaText, { key: data.version, detail: data }),
    titled(
      data.versions.length > VERSIONS_SHOWN ? `The newest ${VERSIONS_SHOWN} versions` : "Versions",
      div("card", dataTable("versions", columns, data.versions.slice(-VERSIONS_SHOWN).reverse())),
    ),
  );
}

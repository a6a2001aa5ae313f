import { h } from "preact";
import { useEffect, useMemo, useState } from "preact/hooks";
import { div, p } from "../lib/dom.js";
import { bytes, count, plural } from "../lib/format.js";
import { useFields } from "../lib/hooks.js";
import { consumeCommand } from "../lib/record-commands.js";
import { exportRecords } from "../lib/record-export.js";
import { quote } from "../lib/shell.js";
import { checkbox, optionalNumber, selectField, textField } from "../ui/fields.js";
import { ActionDialog, toast } from "../ui/overlays.js";
import { mono } from "../ui/text.js";

const DOWNLOAD_START_MS = 60_000;

/**
 * @param {Blob} file
 * @param {string} name
 */
function save(file, name) {
  const link = document.createElement("a");
  link.href = URL.createObjectURL(file);
  link.download = name;
  link.click();
  setTimeout(() => URL.revokeObjectURL(link.href), DOWNLOAD_START_MS);
}

/** @param {{query: import("../lib/record-commands.js").Query}} props */
export function ExportDialog({ query: shown }) {
  const [fields, bind] = useFields({ format: "json", limit: "" });
  const [uncommitted, setUncommitted] = useState(false);
  const [progress, setProgress] = useState(
    /** @type {import("../lib/record-export.js").ExportProgress | null} */ (null),
  );
  const closed = useMemo(() => new AbortController(), []);
  useEffect(() => () => closed.abort(), []);
  /** @type {typeof shown} */
  const query = { ...shown, from: shown.from === "newest" ? "oldest" : (shown.from ?? null) };
  const format = fields.format === "csv" ? "csv" : "json";
  const extension = format === "csv" ? "csv" : "jsonl";
  const limit = optionalNumber(fields.limit);
  const run = async () => {
    const result = await exportRecords(
      { ...query, format, limit, committedOnly: !uncommitted },
      setProgress,
      closed.signal,
    );
    save(result.file, `${query.topic}${result.undecided > 0 ? "-partial" : ""}.${extension}`);
    if (result.undecided > 0) {
      throw new Error(
        `The file has ${plural(result.records, "record")}, and lacks ${count(result.undecided)} that may belong in it. ${result.undecidedReason}`,
      );
    }
    const rest = result.remainingOffsets > 0 ? " The limit ended the export before the last offset." : "";
    toast(`Exported ${plural(result.records, "record")}.${rest}`);
  };
  const command = consumeCommand(query, { uncommitted, format, count: limit });
  return h(
    ActionDialog,
    {
      title: "Export records",
      submit: "Download",
      readOnly: true,
      command: `${command} > ${quote(`./${query.topic}.${extension}`)}`,
      run,
      progress: p(
        { role: "status" },
        progress &&
          `${plural(progress.records, "record")}, ${bytes(progress.bytes)} · ${plural(progress.remainingOffsets, "offset")} left`,
      ),
    },
    p(
      null,
      `The file has the records of ${query.partition === null ? "all partitions" : `partition ${query.partition}`}, from ${
        query.from === "oldest" ? "the oldest" : "the selected position"
      } to the current end. The browser holds it until it is complete; for several gigabytes, use the command.`,
    ),
    query.search && p(null, "Only those that contain ", mono(query.search)),
    query.filter && p(null, "Only those that match ", mono(query.filter)),
    query.undecodable && p(null, "Only those that do not decode"),
    div(
      "field-row",
      selectField("Format", bind("format"), [
        ["json", "JSON Lines"],
        ["csv", "CSV"],
      ]),
      textField("Most records", bind("limit"), { type: "number", min: 1, placeholder: "All" }),
    ),
    checkbox("Include the records of aborted and open transactions", uncommitted, setUncommitted),
  );
}

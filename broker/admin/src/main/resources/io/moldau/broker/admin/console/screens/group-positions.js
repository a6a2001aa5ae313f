// The records at which a group does not advance, and the commands that save and skip them.
import { h } from "preact";
import { useState } from "preact/hooks";
import { a, div, p, ul } from "../lib/dom.js";
import { count, plural } from "../lib/format.js";
import { useApi } from "../lib/hooks.js";
import { permitted } from "../lib/permissions.js";
import { href } from "../lib/router.js";
import { badge, commandLine, errorNotice, titled } from "../ui/parts.js";
import { escaped } from "../ui/text.js";
import { RecordRow } from "./record-row.js";

/** Each request reads records. */
const REFRESH_MS = 15_000;

/** @type {Record<Api.CheckedRecord["decoding"], import("../ui/parts.js").Tone>} */
const TONES = { decodes: "ok", no_format: "neutral", fails: "critical", unknown: "warning" };

/** @param {{topic: string, topicId: string, checked: Api.CheckedRecord}} props */
function CheckedRecord({ topic, topicId, checked: { record, decoding, message } }) {
  const [open, setOpen] = useState(decoding === "fails");
  return [
    p(null, badge(`Offset ${count(record.offset)}`, TONES[decoding]), " ", escaped(message)),
    ul(
      { class: "records", style: { "--offset-characters": count(record.offset).length } },
      h(RecordRow, { topic, topicId, record, formats: {}, open, onToggle: () => setOpen(!open), onProduced: () => {} }),
    ),
  ];
}

/**
 * @param {string} group
 * @param {Api.GroupPosition} position
 */
function positionCard(
  group,
  { topic, topicId, partition, next, undecodable, message, advice, saveCommand, skipCommand },
) {
  const search = new URLSearchParams({
    start: "offset",
    partition: String(partition),
    offset: next?.record.offset ?? "0",
    undecodable: "true",
  });
  return div(
    { key: `${topic}/${partition}` },
    titled(
      `Position in ${topic}-${partition}`,
      div(
        "card position",
        p(null, escaped(message)),
        [next, undecodable].map(
          (checked) => checked && h(CheckedRecord, { key: checked.record.offset, topic, topicId, checked }),
        ),
        saveCommand !== null &&
          skipCommand !== null &&
          permitted(
            "POST /groups/{group}/offset-reset",
            { group, topic },
            p(null, escaped(advice)),
            commandLine(saveCommand),
            commandLine(skipCommand),
          ),
        next && p(null, a({ href: `${href("records", topic)}?${search}` }, "List the records that do not decode")),
      ),
    ),
  );
}

/** @param {{group: string}} props */
export function Positions({ group }) {
  const { data, error, stale } = useApi("GET /groups/{group}/positions", { group }, REFRESH_MS);
  if (!data || stale || data.positions.length === 0) {
    return errorNotice(error);
  }
  return [
    ...data.positions.map((position) => positionCard(group, position)),
    data.otherPartitions > 0 &&
      p("muted", `The group does not advance on ${plural(data.otherPartitions, "other partition")} either.`),
  ];
}

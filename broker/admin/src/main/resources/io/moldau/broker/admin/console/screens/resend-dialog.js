import { h } from "preact";
import { useState } from "preact/hooks";
import { call } from "../lib/api.js";
import { div, p, strong } from "../lib/dom.js";
import { count } from "../lib/format.js";
import { useApi, useFields } from "../lib/hooks.js";
import { storedOnce } from "../lib/idempotence.js";
import { moldau } from "../lib/shell.js";
import { checkbox, optionalNumber, textField } from "../ui/fields.js";
import { ActionDialog, toast } from "../ui/overlays.js";
import { errorNotice, notice, placeholder } from "../ui/parts.js";
import { escaped, text } from "../ui/text.js";

/** @typedef {{topic: string, partition: number, offset: string}} Position */

const PLAN_REFRESH_MS = 30_000;

/** @param {Position} position */
function described({ topic, partition, offset }) {
  return [`offset ${count(offset)} of `, strong(null, text(topic)), `, partition ${partition}`];
}

/**
 * @param {Api.ResendPlan} plan
 * @param {Api.DeadLetterEntry} letter
 * @param {Position} origin
 */
function deadLetterSummary({ source, problem }, letter, origin) {
  const subject = ["This is a dead letter of the share group ", strong(null, text(letter.group)), ". "];
  if (source === "unavailable") {
    return notice("critical", subject, "Its record cannot be sent. ", escaped(problem ?? ""));
  }
  return [
    source === "original"
      ? p(null, subject, "This produces the key, value and headers of its record at ", described(origin), ".")
      : p(
          null,
          subject,
          "Its record is no longer at ",
          described(origin),
          ", so this produces the dead letter's copy of the key, value and headers that it has kept.",
        ),
    letter.redriven
      ? notice("warning", "A redrive has already handled this dead letter, so the record may arrive twice.")
      : notice("info", "A resend is not recorded, so a later redrive of the group sends the record again."),
  ];
}

/**
 * @param {Position} from
 * @param {string} toTopic
 * @param {number | null} toPartition
 */
function resendCommand(from, toTopic, toPartition) {
  const read = moldau("consume", [from.topic], {
    "-p": from.partition,
    "-o": from.offset,
    "-c": 1,
    "--format": "json",
  });
  return `${read} | ${moldau("produce", [toTopic], { "-p": toPartition, "--format": "json", "--new-timestamps": true })}`;
}

/**
 * @param {object} props
 * @param {string} props.topic
 * @param {string | null} props.topicId that of the topic from which the record was read
 * @param {{partition: number, offset: string, transaction?: string | null}} props.record
 * @param {() => void} [props.onProduced]
 */
export function ResendDialog({ topic, topicId, record, onProduced }) {
  const stored = { topic, partition: record.partition, offset: record.offset };
  const { data: plan, error } = useApi("GET /topics/{topic}/resend", stored, PLAN_REFRESH_MS);
  const [verbatim, setVerbatim] = useState(false);
  const [typedTopic, setTypedTopic] = useState(/** @type {string | null} */ (null));
  const [fields, bind] = useFields({ toPartition: "" });
  const letter = verbatim ? null : plan?.deadLetter;
  const from = letter
    ? { topic: letter.originTopic, partition: letter.originPartition, offset: letter.originOffset }
    : stored;
  const toTopic = typedTopic ?? from.topic;
  const defaultPartition = toTopic === from.topic ? from.partition : null;
  const toPartition = optionalNumber(fields.toPartition) ?? defaultPartition;
  const isKnown = verbatim || plan !== null;
  const run = storedOnce(toTopic, async (idempotenceToken) => {
    const sent = await call("POST /topics/{topic}/resend", {
      ...stored,
      topicId,
      toTopic,
      toPartition,
      verbatim: !letter,
      idempotenceToken,
    });
    toast(`Produced to ${sent.topic}, partition ${sent.partition}, at offset ${count(sent.offset)}.`);
    onProduced?.();
  });
  return h(
    ActionDialog,
    {
      title: "Resend the record",
      submit: "Resend",
      disabled: !isKnown || (Boolean(letter) && plan?.source === "unavailable"),
      // No command sends the copy of a single dead letter without the headers that the broker added.
      command: isKnown && (!letter || plan?.source === "original") ? resendCommand(from, toTopic, toPartition) : null,
      run,
    },
    !isKnown && (errorNotice(error) ?? placeholder()),
    plan && letter
      ? deadLetterSummary(plan, letter, from)
      : isKnown && p(null, "This produces the key, value and headers at ", described(stored), ", byte for byte."),
    isKnown &&
      div(
        "field-row uneven",
        textField("To topic", { value: toTopic, onValue: setTypedTopic }, { required: true }),
        textField("To partition", bind("toPartition"), {
          type: "number",
          min: 0,
          placeholder: String(defaultPartition ?? "By key"),
        }),
      ),
    (plan?.deadLetter || error?.status === 403) &&
      checkbox("Send the dead letter itself, not its record", verbatim, setVerbatim),
    record.transaction === "aborted" &&
      notice("warning", "The record's transaction was aborted, but consumers will read the copy."),
  );
}

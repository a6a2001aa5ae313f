// Modal dialogs and the messages that confirm an action.
import { Fragment, h } from "preact";
import { useEffect, useLayoutEffect, useRef, useState } from "preact/hooks";
import { ApiError, refreshAll, toApiError } from "../lib/api.js";
import { button, dialog, div, fieldset, footer, form, h2, header, p, span } from "../lib/dom.js";
import { textField } from "./fields.js";
import { icon } from "./icons.js";
import { action, commandLine, errorNotice, iconAction, notice } from "./parts.js";
import { StaleNotice } from "./stale-notice.js";
import { escaped, text } from "./text.js";

/** @typedef {import("../lib/dom.js").Children} Children */
/** @typedef {{message: string, action?: [label: string, run: () => void]}} Toast */

const TOAST_MS = 8000;

/** @type {(content: Children) => void} */
let setDialog = () => {};
/** @type {(toast: Toast | null) => void} */
let setToast = () => {};
let dialogCount = 0;

/**
 * Opens a component that renders a `Modal`.
 * @template {object} P
 * @param {(props: P) => import("preact").VNode<any>} component
 * @param {NoInfer<P>} props
 */
export function openDialog(component, props) {
  setDialog(h(Fragment, { key: ++dialogCount }, h(component, props)));
}

export function closeDialog() {
  /** @type {HTMLDialogElement | null} */
  const open = document.querySelector("dialog:not(.login)");
  open?.close(); // Returns the focus to where it was.
  setDialog(null);
}

/**
 * @param {string} message
 * @param {Toast["action"]} [next] an action to offer
 */
export function toast(message, next) {
  setToast(next ? { message, action: next } : { message });
}

/** Renders the open dialog and the latest toast. The page has one instance. */
export function Overlays() {
  const [content, setContent] = useState(/** @type {Children} */ (null));
  const [shown, setShown] = useState(/** @type {Toast | null} */ (null));
  setDialog = setContent;
  setToast = setShown;
  useEffect(() => {
    addEventListener("hashchange", closeDialog);
    return () => removeEventListener("hashchange", closeDialog);
  }, []);
  useEffect(() => {
    const timer = setTimeout(() => setShown(null), TOAST_MS);
    return () => clearTimeout(timer);
  }, [shown]);
  const next = shown?.action;
  return h(
    Fragment,
    null,
    content,
    div(
      { class: "toasts", role: "status" },
      shown &&
        div(
          "toast",
          icon("ok"),
          span(null, escaped(shown.message)),
          next &&
            action(
              next[0],
              () => {
                setShown(null);
                next[1]();
              },
              { style: "small" },
            ),
          iconAction("close", "Dismiss", () => setShown(null)),
        ),
    ),
  );
}

/** @param {{label: string, kind?: string, children?: Children}} props */
export function Modal({ label, kind = "", children }) {
  const element = useRef(/** @type {HTMLDialogElement | null} */ (null));
  useLayoutEffect(() => {
    element.current?.showModal();
    /** @type {HTMLElement | null | undefined} */
    const first = element.current?.querySelector("input:enabled, select, textarea");
    first?.focus();
  }, []);
  return dialog(
    { ref: element, class: kind, "aria-label": label, onCancel: closeDialog },
    h(StaleNotice, null),
    children,
  );
}

/**
 * @typedef {object} ActionProps
 * @property {string} title
 * @property {string} submit the label of the button
 * @property {string | null} command the command line that does the same, if there is one
 * @property {() => Promise<unknown>} run must take effect once, however often it is called
 * @property {string} [confirm] the name that the user must type, for an action that destroys data
 * @property {boolean} [disabled]
 * @property {boolean} [wide]
 * @property {boolean} [readOnly] whether `run` changes nothing, so that its outcome is never in doubt
 * @property {Children} [progress] what changes while the action runs
 * @property {Children} [children]
 */

/**
 * Returns true if the action may have taken effect although it has failed.
 * @param {unknown} thrown
 */
function isUnconfirmed(thrown) {
  return thrown instanceof ApiError && (thrown.status === 0 || thrown.status >= 500);
}

/**
 * A form that performs one action. It stays open and shows the error if the action fails.
 *
 * From the click on, it keeps what it showed then. If the outcome is unknown, it stays that way, and the
 * button repeats the same action: a newer preview would be that of a second change.
 * @param {ActionProps} props
 */
export function ActionDialog(props) {
  const [unconfirmed, setUnconfirmed] = useState(/** @type {ActionProps | null} */ (null));
  const [running, setRunning] = useState(/** @type {ActionProps | null} */ (null));
  const shown = unconfirmed ?? running ?? props;
  const { title, submit, command, run, confirm, disabled, wide, children } = shown;
  const [typed, setTyped] = useState("");
  const [error, setError] = useState(/** @type {ApiError | null} */ (null));
  const outcome = useRef(/** @type {HTMLDivElement | null} */ (null));
  useEffect(() => {
    outcome.current?.scrollIntoView({ block: "nearest" });
  }, [error]);
  // A name with control characters cannot be typed.
  const expected = confirm?.replace(/[\p{Cc}\p{Cf}]/gu, "").trim() || (confirm === undefined ? undefined : "delete");
  const isReady = !running && !disabled && (expected === undefined || typed.trim() === expected);

  /** @param {Event} event */
  const onSubmit = async (event) => {
    event.preventDefault();
    if (!isReady) {
      return;
    }
    const opened = dialogCount;
    setRunning(shown);
    setError(null);
    try {
      await run();
      if (opened === dialogCount) {
        closeDialog();
      }
    } catch (thrown) {
      setError(toApiError(thrown));
      setRunning(null);
      if (!shown.readOnly && isUnconfirmed(thrown)) {
        setUnconfirmed(shown);
      }
    }
    refreshAll();
  };

  return h(
    Modal,
    { label: title, kind: wide ? "wide" : "" },
    form(
      { onSubmit },
      header(null, h2(null, title), iconAction("close", "Close", closeDialog)),
      div(
        "dialog-body",
        fieldset({ class: "dialog-fields", disabled: Boolean(unconfirmed ?? running) }, children),
        expected !== undefined &&
          textField(
            "Name",
            { value: typed, onValue: setTyped },
            { hint: p(null, "Type ", span("mono strong", text(expected)), " to confirm.") },
          ),
        command && commandLine(command),
        (error || unconfirmed) &&
          div(
            { ref: outcome, class: "dialog-fields" },
            errorNotice(error),
            unconfirmed && notice("info", `"${submit}" sends the same request again, which takes effect at most once.`),
          ),
        props.progress,
      ),
      footer(
        null,
        action("Cancel", closeDialog),
        button(
          { type: "submit", class: `button ${confirm === undefined ? "primary" : "destructive"}`, disabled: !isReady },
          submit,
        ),
      ),
    ),
  );
}

import { h } from "preact";
import { useState } from "preact/hooks";
import { a, div, form, li, p, span, ul } from "../lib/dom.js";
import { useApi, useDebounced } from "../lib/hooks.js";
import { href } from "../lib/router.js";
import { searchBox } from "../ui/fields.js";
import { icon } from "../ui/icons.js";
import { closeDialog, Modal } from "../ui/overlays.js";
import { errorNotice } from "../ui/parts.js";
import { text } from "../ui/text.js";

const RESULTS_PER_KIND = 6;

/**
 * Moves the focus between the search box and the results.
 * @param {KeyboardEvent} event
 */
function onKeyDown(event) {
  if (event.key === "ArrowDown" || event.key === "ArrowUp") {
    event.preventDefault();
    const stops = [.../** @type {HTMLElement} */ (event.currentTarget).querySelectorAll("input, a")];
    const index = stops.indexOf(/** @type {Element} */ (event.target)) + (event.key === "ArrowDown" ? 1 : -1);
    /** @type {HTMLElement} */ (stops.at(index % stops.length)).focus();
  } else if (event.key === "Escape") {
    closeDialog();
  }
}

/** Finds a topic or a group by name. Enter opens the first result. */
export function FinderDialog() {
  const [typed, setTyped] = useState("");
  const search = useDebounced(typed, 100);
  const request = { search: search || null, limit: RESULTS_PER_KIND };
  const topics = useApi("GET /topics", request);
  const groups = useApi("GET /groups", request);
  const results = [
    ...(topics.data?.items ?? []).map(({ name }) => /** @type {const} */ (["topics", "Topic", name])),
    ...(groups.data?.items ?? []).map(({ id }) => /** @type {const} */ (["groups", "Group", id])),
  ];
  const isCurrent = search === typed && !topics.loading && !groups.loading;

  /** @param {Event} event */
  const onSubmit = (event) => {
    event.preventDefault();
    if (isCurrent) {
      /** @type {Element} */ (event.currentTarget).querySelector("a")?.click();
    }
  };

  return h(
    Modal,
    { label: "Find", kind: "finder" },
    form(
      { onSubmit, onKeyDown, "aria-busy": !isCurrent },
      searchBox("Find a topic or group", { value: typed, onValue: setTyped }),
      errorNotice(topics.error ?? groups.error),
      ul(
        null,
        results.map(([kind, label, name]) =>
          li(
            null,
            a(
              { href: href(kind, name), onClick: () => setTimeout(closeDialog) },
              icon(kind),
              text(name),
              span("muted", label),
            ),
          ),
        ),
      ),
      isCurrent && results.length === 0 && div("empty", p(null, "No topic or group matches.")),
    ),
  );
}

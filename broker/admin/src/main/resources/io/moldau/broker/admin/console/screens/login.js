import { Fragment, h } from "preact";
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { logIn, toApiError } from "../lib/api.js";
import { button, dialog, div, form, h1, img, main, p } from "../lib/dom.js";
import { useFields } from "../lib/hooks.js";
import { segmented, textField } from "../ui/fields.js";
import { errorNotice, notice } from "../ui/parts.js";

/** @typedef {{methods: Api.Session["loginMethods"]}} LoginProps */

/** @param {LoginProps & {detail: string}} props */
function LoginForm({ methods, detail }) {
  const typed = methods.filter((method) => method !== "certificate");
  const [fields, bind] = useFields({ method: String(typed[0] ?? ""), user: "", password: "", token: "" });
  const [busy, setBusy] = useState(false);
  const [error, setError] = useState(/** @type {import("../lib/api.js").ApiError | null} */ (null));

  /** @param {Event} event */
  const onSubmit = async (event) => {
    event.preventDefault();
    setBusy(true);
    setError(null);
    const { method, user, password, token } = fields;
    await logIn(method === "token" ? { token } : { user, password }).catch((thrown) => setError(toApiError(thrown)));
    setBusy(false);
  };

  const withoutForm = methods.includes("certificate")
    ? "This cluster authenticates with client certificates. Install yours in the browser, then reload this page."
    : "This node accepts no credentials that a browser can send. Enable SCRAM, PLAIN or OAUTHBEARER on a listener.";
  return form(
    { class: "card", onSubmit },
    img({ src: "console/images/logo.svg", alt: "", width: 44, height: 44 }),
    div(null, h1(null, "Log in to Moldau"), p("muted", detail)),
    typed.length > 1 &&
      segmented("Credentials", bind("method"), [
        ["password", "Password"],
        ["token", "Access token"],
      ]),
    fields.method === "password" &&
      h(
        Fragment,
        null,
        textField("User", bind("user"), { required: true, autocomplete: "username" }),
        textField("Password", bind("password"), {
          type: "password",
          required: true,
          autocomplete: "current-password",
        }),
      ),
    fields.method === "token" && textField("OAuth access token", bind("token"), { type: "password", required: true }),
    errorNotice(error),
    typed.length > 0
      ? button({ type: "submit", class: "button primary", disabled: busy }, "Log in")
      : notice("neutral", withoutForm),
  );
}

/** @param {LoginProps} props */
export function LoginScreen({ methods }) {
  useLayoutEffect(() => {
    document.title = "Log in to Moldau";
  }, []);
  return main("login", h(LoginForm, { methods, detail: "Use the credentials of a user of this cluster." }));
}

/**
 * Escape would close the login form, and the dialog under it too.
 * @param {KeyboardEvent} event
 */
function ignoreEscape(event) {
  if (event.key === "Escape") {
    event.preventDefault();
  }
}

/**
 * Covers the page after its session has ended. The page and its open dialog keep their state.
 * @param {LoginProps} props
 */
export function LoginOverlay({ methods }) {
  const element = useRef(/** @type {HTMLDialogElement | null} */ (null));
  const show = () => element.current?.showModal();
  useLayoutEffect(() => {
    const shown = element.current;
    show();
    shown?.querySelector("input")?.focus();
    addEventListener("keydown", ignoreEscape);
    return () => {
      removeEventListener("keydown", ignoreEscape);
      shown?.close(); // Returns the focus to where it was.
    };
  }, []);
  const detail = "Your session has ended. Log in again to continue where you were.";
  return dialog(
    // The back button of a phone closes any dialog.
    { ref: element, class: "login", "aria-label": "Log in", onClose: show },
    h(LoginForm, { methods, detail }),
  );
}

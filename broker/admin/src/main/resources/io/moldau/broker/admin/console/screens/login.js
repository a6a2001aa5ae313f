import { Fragment, h } from "preact";
import { useState } from "preact/hooks";
import { call, toApiError } from "../lib/api.js";
import { button, form, img, main } from "../lib/dom.js";
import { useFields } from "../lib/hooks.js";
import { segmented, textField } from "../ui/fields.js";
import { errorNotice, notice, PageHeader } from "../ui/parts.js";

/** @param {{methods: Api.Session["loginMethods"], onSession: (session: Api.Session) => void}} props */
export function LoginScreen({ methods, onSession }) {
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
    await call("POST /session", method === "token" ? { token } : { user, password }).then(onSession, (thrown) =>
      setError(toApiError(thrown)),
    );
    setBusy(false);
  };

  const withoutForm = methods.includes("certificate")
    ? "This cluster authenticates with client certificates. Install yours in the browser, then reload this page."
    : "This node accepts no credentials that a browser can send. Enable SCRAM, PLAIN or OAUTHBEARER on a listener.";
  return main(
    "login",
    form(
      { class: "card", onSubmit },
      img({ src: "console/images/logo.svg", alt: "", width: 44, height: 44 }),
      h(PageHeader, { title: "Log in to Moldau", detail: "Use the credentials of a user of this cluster." }),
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
    ),
  );
}

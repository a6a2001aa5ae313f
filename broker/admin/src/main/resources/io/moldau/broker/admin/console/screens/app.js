// The entry point: the session, the navigation and the choice of the screen.
import { Fragment, h, render } from "preact";
import { useEffect, useErrorBoundary, useRef, useState } from "preact/hooks";
import { apiEvents, call, currentSession, isTransient, loadSession, toApiError } from "../lib/api.js";
import { a, aside, button, div, img, kbd, main, nav, span } from "../lib/dom.js";
import { usePermissions } from "../lib/permissions.js";
import { href, useLocation } from "../lib/router.js";
import { icon } from "../ui/icons.js";
import { Overlays, openDialog, toast } from "../ui/overlays.js";
import { action, emptyState, errorNotice, iconAction, notice, PageHeader, placeholder } from "../ui/parts.js";
import { StaleNotice } from "../ui/stale-notice.js";
import { text } from "../ui/text.js";
import { AccessScreen } from "./access.js";
import { BrokerSettingsScreen } from "./broker-settings.js";
import { FinderDialog } from "./finder.js";
import { GroupScreen } from "./group.js";
import { GroupsScreen } from "./groups.js";
import { LinkScreen, LinksScreen, RoleNotice } from "./links.js";
import { LoginOverlay, LoginScreen } from "./login.js";
import { OverviewScreen } from "./overview.js";
import { RecordsScreen } from "./records.js";
import { SubjectScreen, SubjectsScreen } from "./schemas.js";
import { TopicScreen } from "./topic.js";
import { TopicsScreen } from "./topics.js";

/**
 * Each section has the route without which it is of no use.
 * @type {[import("../ui/icons.js").IconName, string, import("../lib/api.js").Route][]}
 */
const SECTIONS = [
  ["overview", "Overview", "GET /cluster"],
  ["topics", "Topics", "GET /topics"],
  ["records", "Records", "GET /topics/{topic}/records"],
  ["schemas", "Schemas", "GET /schemas"],
  ["groups", "Groups", "GET /groups"],
  ["access", "Access", "GET /transactions"],
  ["links", "Links", "GET /links"],
  ["settings", "Settings", "GET /cluster/configs"],
];

/** The entries of the navigation for the screens that have none of their own. */
const PARENT_SECTIONS = new Map([
  ["", "overview"],
  ["trash", "topics"],
]);

const RETRY_MS = 2000;
const THEME_KEY = "moldau-theme";

/** Switches between light and dark. The system's choice applies again when it is selected. */
function toggleTheme() {
  const system = matchMedia("(prefers-color-scheme: dark)").matches ? "dark" : "light";
  const next = (localStorage.getItem(THEME_KEY) ?? system) === "dark" ? "light" : "dark";
  if (next === system) {
    localStorage.removeItem(THEME_KEY);
  } else {
    localStorage.setItem(THEME_KEY, next);
  }
  applyTheme();
}

function applyTheme() {
  document.documentElement.style.colorScheme = localStorage.getItem(THEME_KEY) ?? "";
}

/** @param {{segments: string[]}} props */
function Screen({ segments: [section, name, tab] }) {
  const [failure, retry] = useErrorBoundary((error) => reportError(error));
  if (failure) {
    return notice(
      "critical",
      `This screen failed: ${toApiError(failure).message} `,
      action("Retry", retry, { style: "small" }),
    );
  }
  switch (section) {
    case "":
    case "overview":
      return h(OverviewScreen, null);
    case "links":
      return name ? h(LinkScreen, { name, tab }) : h(LinksScreen, null);
    case "settings":
      return h(BrokerSettingsScreen, { node: name ?? "" });
    case "topics":
      return name ? h(TopicScreen, { topic: name, tab: tab ?? "partitions" }) : h(TopicsScreen, { tab: "topics" });
    case "trash":
      return h(TopicsScreen, { tab: "trash" });
    case "records":
      return h(RecordsScreen, { topic: name ?? "" });
    case "schemas":
      return name ? h(SubjectScreen, { subject: name, version: tab }) : h(SubjectsScreen, null);
    case "groups":
      return name === undefined ? h(GroupsScreen, null) : h(GroupScreen, { group: name, tab: tab ?? "lag" });
    case "access":
      return h(AccessScreen, { tab: name });
    default:
      return h(Fragment, null, h(PageHeader, { title: "Not found" }), emptyState("The console has no such page"));
  }
}

/** @param {KeyboardEvent} event */
function onShortcut(event) {
  const isTyping = event.target instanceof Element && event.target.matches("input, textarea, select");
  const isShortcut = event.key === "/" ? !isTyping : event.key === "k" && (event.ctrlKey || event.metaKey);
  if (isShortcut && !document.querySelector("dialog")) {
    event.preventDefault();
    openDialog(FinderDialog, {});
  }
}

/** @param {{session: Api.Session}} props */
function Shell({ session }) {
  const may = usePermissions();
  const requested = useLocation();
  const isHome = requested[0] === "" || requested[0] === "overview";
  const segments = isHome && may.isKnown && !may("GET /cluster") ? ["topics"] : requested;
  const [section = "", name] = segments;
  const current = PARENT_SECTIONS.get(section) ?? section;
  const page = JSON.stringify([current, current === "access" || current === "settings" ? null : name]);
  const content = useRef(/** @type {HTMLElement | null} */ (null));
  const firstPage = useRef(page);
  useEffect(() => {
    addEventListener("keydown", onShortcut);
    return () => removeEventListener("keydown", onShortcut);
  }, []);
  useEffect(() => {
    if (firstPage.current !== page) {
      firstPage.current = "";
      content.current?.focus({ preventScroll: true });
      scrollTo(0, 0);
    }
  }, [page]);
  return div(
    "shell",
    aside(
      "sidebar",
      button({ type: "button", class: "button skip", onClick: () => content.current?.focus() }, "Skip to content"),
      a(
        { class: "brand", href: href() },
        img({ src: "console/images/logo.svg", alt: "", width: 28, height: 28 }),
        "Moldau",
      ),
      button(
        {
          type: "button",
          class: "finder-button",
          "aria-label": "Find a topic or group",
          onClick: () => openDialog(FinderDialog, {}),
        },
        icon("search"),
        span(null, "Find"),
        kbd(null, "/"),
      ),
      nav(
        { "aria-label": "Main" },
        SECTIONS.filter(([, , route]) => may(route)).map(([key, label]) =>
          a({ href: href(key), "aria-current": key === current ? "page" : undefined }, icon(key), label),
        ),
      ),
      div(
        "account",
        span(
          "account-name",
          session.loginRequired ? text(session.principal?.replace(/^User:/, "") ?? null) : location.host,
        ),
        iconAction("theme", "Switch between light and dark", toggleTheme),
        session.loginRequired && iconAction("logout", "Log out", logOut),
      ),
    ),
    main(
      { ref: content, tabIndex: -1 },
      h(StaleNotice, null),
      may("GET /cluster/role") && h(RoleNotice, null),
      may.isKnown ? h(Screen, { key: page, segments }) : placeholder(),
    ),
    h(Overlays, null),
  );
}

/** Reloading discards everything that the user has seen. */
function logOut() {
  const restart = () => {
    history.replaceState(null, "", href());
    location.reload();
  };
  call("DELETE /session", {}).then(restart, (thrown) => {
    const error = toApiError(thrown);
    return error.status === 401 ? restart() : toast(error.message);
  });
}

function App() {
  const [session, setSession] = useState(currentSession);
  const [error, setError] = useState(/** @type {import("../lib/api.js").ApiError | null} */ (null));
  const lastLogin = useRef(session);
  const load = () => loadSession().catch((thrown) => setError(toApiError(thrown)));
  useEffect(() => {
    apiEvents.addEventListener("session", () => setSession(currentSession()));
    apiEvents.addEventListener("replaced", () => location.reload(), { once: true });
    load();
  }, []);
  useEffect(() => {
    const timer = error && !session && isTransient(error) ? setTimeout(load, RETRY_MS) : undefined;
    return () => clearTimeout(timer);
  }, [error]);
  if (!session) {
    return (
      error &&
      main(
        "login",
        div("card", h(PageHeader, { title: "The console is unavailable" }), errorNotice(error), action("Retry", load)),
      )
    );
  }
  if (session.principal !== null) {
    lastLogin.current = session;
  }
  const methods = session.loginMethods;
  return lastLogin.current
    ? h(
        Fragment,
        null,
        h(Shell, { session: lastLogin.current }),
        session.principal === null && h(LoginOverlay, { methods }),
      )
    : h(LoginScreen, { methods });
}

applyTheme();
render(h(App, null), document.body);

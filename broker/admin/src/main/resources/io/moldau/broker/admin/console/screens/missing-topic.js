// What a topic's page shows if the topic cannot be loaded.
import { h } from "preact";
import { a, div, p, strong } from "../lib/dom.js";
import { useApi } from "../lib/hooks.js";
import { permitted } from "../lib/permissions.js";
import { href } from "../lib/router.js";
import { openDialog } from "../ui/overlays.js";
import { action, errorNotice, notice, placeholder } from "../ui/parts.js";
import { ago } from "../ui/text.js";
import { RestoreTopicDialog } from "./topic-dialogs.js";

/** The search also finds the names that contain this one. */
const ALL_MATCHES = 100_000;

/** @param {{name: string, error: import("../lib/api.js").ApiError}} props */
function MissingTopic({ name, error }) {
  const trash = useApi("GET /trash", { search: name, limit: ALL_MATCHES });
  const [newest, ...older] = trash.data?.items.filter((topic) => topic.name === name) ?? [];
  if (!newest) {
    return trash.loading ? placeholder() : errorNotice(error);
  }
  return notice(
    "warning",
    p(
      null,
      strong(null, "This topic is in the trash. "),
      ["It was deleted ", ago(newest.deletedAtMs), ", and its records expire ", ago(newest.expiresAtMs), ". "],
      older.length > 0 && "The trash also has older topics of this name.",
    ),
    div(
      "notice-actions",
      permitted(
        "POST /trash/{topic}/restore",
        { topic: name },
        action("Restore", () => openDialog(RestoreTopicDialog, { name, id: newest.id }), {
          icon: "undo",
          style: "small",
        }),
      ),
      a({ href: href("trash") }, "Open the trash"),
    ),
  );
}

/**
 * @param {string} name
 * @param {import("../lib/api.js").ApiError | null} error the failure of a request for the topic
 */
export function topicError(name, error) {
  return error?.status === 404 ? h(MissingTopic, { name, error }) : errorNotice(error);
}

// Tables, and lists that the node searches, sorts and pages.
import { h } from "preact";
import { useEffect, useState } from "preact/hooks";
import { button, div, span, table, tbody, td, th, thead, tr } from "../lib/dom.js";
import { count, UNKNOWN } from "../lib/format.js";
import { useApi, useDebounced } from "../lib/hooks.js";
import { searchBox } from "./fields.js";
import { icon } from "./icons.js";
import { commandLine, emptyState, errorNotice, iconAction, placeholder, unavailableNotice } from "./parts.js";

/** @typedef {import("../lib/dom.js").Children} Children */

/**
 * @template T
 * @typedef {object} Column
 * @property {string} label
 * @property {(item: T, page: T[]) => Children} cell
 * @property {keyof T & string} [sort] the field by which the node sorts
 * @property {string} [style] any of "number", "wide", "optional" (hidden on phones) and "row-actions"
 */

/** @typedef {{sort: string | null, descending: boolean}} Order */

/**
 * @template {import("../lib/api.js").Route} R
 * @typedef {Api.Routes[R]["response"] extends {items: (infer T)[]} ? T : never} Item
 */

const PAGE_ITEMS = 50;
const PREVIEW_ITEMS = 200;

/**
 * The search and order of the lists that were visited, so that going back restores them.
 * @type {Map<string, Order & {search: string}>}
 */
const visited = new Map();

/**
 * @template T
 * @param {Column<T>} column
 * @param {Order | undefined} order
 * @param {((order: Order) => void) | undefined} onOrder
 */
function headerCell({ label, sort, style = "" }, order, onOrder) {
  if (!sort || !order || !onOrder) {
    return th({ class: style, scope: "col" }, style.includes("row-actions") ? span("visually-hidden", label) : label);
  }
  const isSorted = order.sort === sort;
  const descending = isSorted ? !order.descending : style.includes("number");
  const direction = order.descending ? "descending" : "ascending";
  return th(
    { class: style, scope: "col", "aria-sort": isSorted ? direction : undefined },
    button(
      { type: "button", onClick: () => onOrder({ sort, descending }) },
      label,
      isSorted && icon(order.descending ? "down" : "up"),
    ),
  );
}

/**
 * Dims a figure that is zero or unknown, so that the others stand out.
 * @param {string} style
 * @param {Children} content
 */
function bodyCell(style, content) {
  const isZero = typeof content === "string" && (content === UNKNOWN || /^0( |$)/.test(content));
  return td(isZero ? `${style} muted` : style, content);
}

/**
 * @template T
 * @param {string} name
 * @param {Column<T>[]} columns
 * @param {T[]} items
 * @param {Order} [order]
 * @param {(order: Order) => void} [onOrder]
 */
export function dataTable(name, columns, items, order, onOrder) {
  return div(
    { class: "table-scroll", role: "group", "aria-label": name, tabIndex: 0 },
    table(
      { "aria-label": name },
      thead(
        null,
        tr(
          null,
          columns.map((column) => headerCell(column, order, onOrder)),
        ),
      ),
      tbody(
        null,
        items.map((item) =>
          tr(
            null,
            columns.map((column) => bodyCell(column.style ?? "", column.cell(item, items))),
          ),
        ),
      ),
    ),
  );
}

/**
 * The rows that an action changes, within a dialog.
 * @template T
 * @param {Column<T>[]} columns
 * @param {T[]} items
 */
export function previewTable(columns, items) {
  return div(
    "card list preview",
    dataTable("Preview", columns, items.slice(0, PREVIEW_ITEMS)),
    items.length > PREVIEW_ITEMS && div("progress", `The first ${PREVIEW_ITEMS} of ${count(items.length)} rows.`),
  );
}

/**
 * @param {number} skip
 * @param {number} total
 * @param {(skip: number) => void} onSkip
 */
function pager(skip, total, onSkip) {
  if (total <= PAGE_ITEMS) {
    return span("pager", `${count(total)} total`);
  }
  return div(
    "pager",
    `${count(skip + 1)}–${count(Math.min(total, skip + PAGE_ITEMS))} of ${count(total)}`,
    iconAction("left", "Previous page", () => onSkip(skip - PAGE_ITEMS), skip === 0),
    iconAction("right", "Next page", () => onSkip(skip + PAGE_ITEMS), skip + PAGE_ITEMS >= total),
  );
}

/**
 * @template {import("../lib/api.js").Route} R
 * @typedef {object} ListProps
 * @property {string} name a plural noun, such as "topics"
 * @property {Api.Routes[R]["request"]} request
 * @property {Column<Item<R>>[]} columns
 * @property {Children} empty shown if there are no items and no search
 * @property {Order} [order] the initial order
 * @property {boolean} [searchable] false if the items have no text
 * @property {Children} [filters]
 * @property {string | null} [command]
 */

/** @param {ListProps<any> & {route: any}} props */
function ServerList({ route, name, request, columns, empty, order: initial, searchable = true, filters, command }) {
  const place = `${location.hash} ${route}`;
  const [view, setView] = useState(visited.get(place) ?? { search: "", sort: null, descending: false, ...initial });
  const search = useDebounced(view.search);
  const selection = { ...request, sort: view.sort, descending: view.descending, search: search || null };
  const selectionKey = JSON.stringify(selection);
  const [position, setPosition] = useState({ selectionKey, skip: 0 });
  const skip = position.selectionKey === selectionKey ? position.skip : 0;
  const { data, error, loading } = useApi(route, { ...selection, skip, limit: PAGE_ITEMS });
  /** @param {Partial<typeof view>} change */
  const update = (change) => {
    visited.set(place, { ...view, ...change });
    setView({ ...view, ...change });
  };
  useEffect(() => {
    if (data && !loading && skip > 0 && skip >= data.total) {
      setPosition({ selectionKey, skip: 0 }); // The list has become shorter.
    }
  }, [data]);

  let body = error ? null : placeholder();
  if (data?.items.length > 0) {
    body = dataTable(name, columns, data.items, view, update);
  } else if (data) {
    body = search ? emptyState(`No ${name} match the search`) : div(null, empty);
  }
  return div(
    { class: "card list", "aria-busy": loading },
    div(
      "toolbar",
      searchable && searchBox(`Search ${name}`, { value: view.search, onValue: (value) => update({ search: value }) }),
      filters,
      data?.total > 0 && pager(skip, data.total, (next) => setPosition({ selectionKey, skip: next })),
    ),
    errorNotice(error),
    data && unavailableNotice(data.unavailableNodes),
    body,
    command && commandLine(command),
  );
}

/**
 * @template {import("../lib/api.js").Route} R
 * @param {R} route a route that responds with a page
 * @param {ListProps<R>} props
 */
export function serverList(route, props) {
  return h(ServerList, /** @type {any} */ ({ key: route, route, ...props }));
}

// Element factories. A string child always becomes a text node: the console never parses HTML.
import { h } from "preact";

/** @typedef {import("preact").ComponentChildren} Children */
/** @typedef {import("preact").JSX.IntrinsicElements} Elements */

/**
 * Returns a factory whose first argument is a class name, the properties, or null.
 * @template {keyof Elements} K
 * @param {K} name
 * @returns {(properties: Elements[K] | string | null, ...children: Children[]) => import("preact").VNode<any>}
 */
function tag(name) {
  return (properties, ...children) =>
    h(name, /** @type {any} */ (typeof properties === "string" ? { class: properties } : properties), ...children);
}

export const a = tag("a");
export const aside = tag("aside");
export const bdi = tag("bdi");
export const button = tag("button");
export const circle = tag("circle");
export const code = tag("code");
export const dd = tag("dd");
export const details = tag("details");
export const dialog = tag("dialog");
export const div = tag("div");
export const dl = tag("dl");
export const dt = tag("dt");
export const fieldset = tag("fieldset");
export const footer = tag("footer");
export const form = tag("form");
export const h1 = tag("h1");
export const h2 = tag("h2");
export const h3 = tag("h3");
export const header = tag("header");
export const img = tag("img");
export const input = tag("input");
export const kbd = tag("kbd");
export const label = tag("label");
export const legend = tag("legend");
export const li = tag("li");
export const line = tag("line");
export const main = tag("main");
export const nav = tag("nav");
export const ol = tag("ol");
export const option = tag("option");
export const p = tag("p");
export const path = tag("path");
export const pre = tag("pre");
export const section = tag("section");
export const select = tag("select");
export const span = tag("span");
export const strong = tag("strong");
export const summary = tag("summary");
export const svg = tag("svg");
export const table = tag("table");
export const tbody = tag("tbody");
export const td = tag("td");
export const textarea = tag("textarea");
export const th = tag("th");
export const thead = tag("thead");
export const time = tag("time");
export const tr = tag("tr");
export const ul = tag("ul");

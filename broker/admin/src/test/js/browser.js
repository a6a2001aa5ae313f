// Drives the console in headless Chromium. ConsoleIT sets the environment variables.
import assert from "node:assert/strict";
import { test } from "node:test";
import axe from "axe-core";
import { chromium } from "playwright-core";

const TIMEOUT_MS = 60_000;

/** From this width, no table may scroll sideways. */
const LAPTOP_WIDTH = 1280;

/** The accessibility checker runs on the first and the last, which covers both sizes and themes. */
const VARIANTS = /** @type {const} */ ([
  [390, 844, "dark"],
  [390, 844, "light"],
  [1280, 800, "dark"],
  [1440, 900, "light"],
]);

/** @param {string} name */
export function setting(name) {
  const value = process.env[name];
  assert.ok(value, `${name} is not set`);
  return value;
}

const origin = setting("CONSOLE_URL");

export const browser = await chromium.launch({
  executablePath: setting("CONSOLE_CHROMIUM"),
  args: ["--disable-gpu", "--disable-quic", "--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1"],
});

export const page = await browser.newPage({
  viewport: { width: 1440, height: 900 },
  reducedMotion: "reduce",
  timezoneId: "Asia/Seoul",
});
page.setDefaultTimeout(Number(process.env.CONSOLE_TIMEOUT_MS ?? TIMEOUT_MS));

/**
 * Script errors, violations of the content security policy, alerts and requests to other origins.
 * @type {string[]}
 */
export const incidents = [];
page.on("pageerror", (error) => incidents.push(error.stack ?? error.message));
page.on("dialog", (alert) => incidents.push(`alert: ${alert.message()}`));
page.on("request", (request) => request.url().startsWith(origin) || incidents.push(`request: ${request.url()}`));
page.on("console", (message) => {
  // The browser logs each response that is not a success.
  if (message.type() === "error" && !message.text().startsWith("Failed to load resource")) {
    incidents.push(message.text());
  }
});

export const dialog = page.getByRole("dialog");

/**
 * A test that also fails on `incidents`, and leaves a screenshot if it fails.
 * @param {string} name
 * @param {() => Promise<void>} body
 */
export function step(name, body) {
  test(name, async () => {
    try {
      await body();
    } catch (failure) {
      await page.screenshot({ path: `${setting("CONSOLE_OUTPUT")}/failed-${name.replaceAll(/\W+/g, "-")}.png` });
      await page.keyboard.press("Escape");
      throw new Error([failure instanceof Error ? failure.stack : failure, ...incidents.splice(0)].join("\n"));
    }
    assert.deepEqual(incidents.splice(0), []);
  });
}

/** @param {string} fragment */
export async function open(fragment) {
  await page.goto(`${origin}/#/${fragment}`);
}

/**
 * Sends a request with the page's session but past the page, as a script would, and returns the JSON response.
 * @param {string} method
 * @param {string} path relative to `/api/v1/`
 * @param {object} [data]
 */
export async function api(method, path, data) {
  const { csrfToken } = await (await page.request.get(`${origin}/api/v1/session`)).json();
  const headers = { "X-Moldau-Token": csrfToken };
  const response = await page.request.fetch(`${origin}/api/v1/${path}`, { method, headers, data });
  assert.ok(response.ok(), await response.text());
  return response.json();
}

/**
 * @param {string} user
 * @param {string} password
 */
export async function logIn(user, password) {
  const form = page.locator(".login");
  await form.getByLabel("User", { exact: true }).fill(user);
  await form.getByLabel("Password", { exact: true }).fill(password);
  await page.keyboard.press("Enter");
}

/** @param {string | RegExp} text */
export function shows(text) {
  return page.getByText(text).filter({ visible: true }).first().waitFor();
}

/** @param {string | RegExp} text */
export function row(text) {
  return page.getByRole("row").filter({ hasText: text }).first();
}

/**
 * @param {string} name
 * @param {import("playwright-core").Page | import("playwright-core").Locator} scope
 */
export function press(name, scope = page) {
  return scope.getByRole("button", { name, exact: true }).click();
}

/** @param {string} name */
export function follow(name) {
  return page.getByRole("link", { name, exact: true }).last().click();
}

/** @param {Record<string, string>} values by label */
export async function fill(values) {
  for (const [label, value] of Object.entries(values)) {
    const control = dialog.getByLabel(label, { exact: true });
    const isSelect = await control.evaluate((element) => element.localName === "select");
    await (isSelect ? control.selectOption(value) : control.fill(value));
  }
}

/**
 * Checks the command line of the open dialog, submits it and waits until it has closed.
 * @param {string} label
 * @param {string | RegExp} command
 */
export async function submit(label, command) {
  await dialog.locator("code").filter({ hasText: command }).waitFor();
  await press(label, dialog);
  await page.waitForFunction(() => !document.querySelector("dialog") || document.querySelector("dialog [role=alert]"));
  assert.deepEqual(await dialog.getByRole("alert").allInnerTexts(), []);
}

async function seriousViolations() {
  if (await page.evaluate(() => !("axe" in window))) {
    await page.evaluate(axe.source);
  }
  /** @type {import("axe-core").AxeResults} */
  const { violations } = await page.evaluate("axe.run({ resultTypes: ['violations'], preload: false })");
  return violations
    .filter(({ impact }) => impact === "serious" || impact === "critical")
    .map(({ id, nodes }) => `${id}: ${nodes[0]?.html} ${nodes[0]?.failureSummary}`);
}

function cutOffTables() {
  return page
    .locator(".table-scroll")
    .evaluateAll((all) => all.filter((each) => each.scrollWidth > each.clientWidth).map((each) => each.ariaLabel));
}

/** Waits until each part of the screen has its data. */
export async function isLoaded() {
  await page.waitForFunction(() => !document.querySelector(".placeholder, [aria-busy=true]"));
}

/**
 * Saves screenshots of the current state, and checks its layout, text and accessibility.
 * @param {string} name
 */
export async function inspect(name) {
  await isLoaded();
  for (const [index, [width, height, colorScheme]] of VARIANTS.entries()) {
    await page.setViewportSize({ width, height });
    await page.emulateMedia({ colorScheme });
    await page.screenshot({ path: `${setting("CONSOLE_OUTPUT")}/${name}-${width}-${colorScheme}.png` });
    if (await page.evaluate(() => document.documentElement.scrollWidth > innerWidth)) {
      incidents.push(`${name} is wider than ${width} pixels`);
    }
    if (width >= LAPTOP_WIDTH) {
      incidents.push(
        ...(await cutOffTables()).map((table) => `${name} at ${width} pixels cuts off the table ${table}`),
      );
    }
    if (index === 0 || index === VARIANTS.length - 1) {
      incidents.push(...(await seriousViolations()).map((violation) => `${name} at ${width} pixels: ${violation}`));
    }
  }
  assert.equal(
    await page.locator("body :is(script, iframe, b, img:not([src^=console]))").count(),
    0,
    "text became markup",
  );
  assert.doesNotMatch(await page.locator("body").innerText(), /[^\P{Cc}\n\t]|\p{Bidi_Control}/u);
}

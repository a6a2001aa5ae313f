// Keeps the console of node 1 open while the nodes of a cluster with logins fail. ConsoleIT performs the printed steps.
import assert from "node:assert/strict";
import { after } from "node:test";
import {
  api,
  browser,
  dialog,
  fill,
  follow,
  inspect,
  isLoaded,
  logIn,
  open,
  page,
  press,
  row,
  setting,
  shows,
  step,
  submit,
} from "./browser.js";

const PASSWORD = setting("CONSOLE_PASSWORD");
const staleNotice = page.locator("main > .stale-notice");
const healthy = page.getByText("The cluster is healthy.");
const loginOverlay = page.getByRole("dialog", { name: "Log in" });

/** The docs promise the notice 4 s after a refresh is due. The rest allows for a busy machine. */
const NOTICE = { timeout: 15_000 };

after(() => browser.close());

/** @param {string} reason */
async function isStale(reason) {
  await staleNotice.filter({ hasText: reason }).waitFor(NOTICE);
  await healthy.waitFor({ state: "detached", ...NOTICE });
}

async function isHealthy() {
  await healthy.waitFor({ timeout: 120_000 });
  await staleNotice.waitFor({ state: "detached" });
}

/** Leaves the requests of the page without a response until the result is called. */
async function holdRequests() {
  let release = () => {};
  const released = new Promise((resolve) => {
    release = () => resolve(null);
  });
  await page.route("**/api/v1/**", (route) => released.then(() => route.continue()));
  return () => {
    release();
    return page.unrouteAll({ behavior: "wait" });
  };
}

/** @param {boolean} hidden */
function setHidden(hidden) {
  return page.evaluate((value) => {
    Object.defineProperty(document, "hidden", { value, configurable: true });
    document.dispatchEvent(new Event("visibilitychange"));
  }, hidden);
}

/** @param {import("playwright-core").Locator} controls */
function labelsOf(controls) {
  return controls.evaluateAll((all) => all.map((each) => each.ariaLabel ?? each.textContent));
}

/**
 * @param {string} operation
 * @param {string} resourceType
 * @param {string} resourceName
 */
function allowGuest(operation, resourceType, resourceName) {
  const acl = { principal: "User:guest", host: "*", permission: "allow", patternType: "literal" };
  return api("POST", "acls", { ...acl, operation, resourceType, resourceName });
}

step("the overview of three nodes is healthy", async () => {
  await open("");
  await logIn("admin", PASSWORD);
  await shows("of 3");
  for (const name of ["orders", "payments", "drafts"]) {
    await api("POST", "topics", { name, partitions: 3 });
  }
  await isHealthy();
});

step("a tab that was hidden shows its figures as old until it has new ones", async () => {
  await setHidden(true);
  await isStale("the tab was hidden");
  await setHidden(false);
  await isHealthy();
});

step("after the computer has slept, the figures are old before any request has failed", async () => {
  const release = await holdRequests();
  await page.evaluate(() => {
    const { now } = Date;
    Date.now = () => now() + 3_600_000;
  });
  await isStale("(1 h ago)");
  await release();
  await page.reload();
  await isHealthy();
});

step("a deleted topic's page names the trash and restores the topic", async () => {
  await open("topics/drafts");
  await shows("Replicas and ISR");
  await api("DELETE", "topics/drafts");
  await shows("This topic is in the trash.");
  await inspect("deleted-topic");
  await press("Restore");
  await submit("Restore", "moldau topics undelete drafts --id");
  await shows("Replicas and ISR");
  await open("topics/draft");
  await shows("There is no topic draft.");
});

step("a node that hangs is not called healthy", async () => {
  await open("overview");
  await isHealthy();
  await isLoaded();
  console.log("pause 1");
  await isStale("This node is not responding");
  await shows("The cluster's health is unknown.");
  await inspect("stale");
  await setHidden(false); // Like a change, this replaces the requests that wait.
  await page.evaluate(() => new Promise(requestAnimationFrame));
  assert.equal(await page.getByText("the tab was hidden").count(), 0);
  console.log("resume 1");
  await isHealthy();
});

step("a node that is cut off from the quorum says so on every screen", async () => {
  await open("access/acls");
  await shows("No ACLs");
  console.log("pause 2 3");
  await isStale("Node 1 has no contact with the metadata quorum");
  await follow("Topics");
  await shows("This view lacks the figures that it reports.");
  await isStale("no contact with the metadata quorum");
  await follow("Overview");
  await page.locator(".node-state").getByText("No response").first().waitFor();
  await isStale("no contact with the metadata quorum");
  await page.locator(".stat", { hasText: "Controller" }).getByText("None").waitFor();
  await inspect("cut-off");
  console.log("resume 2 3");
  await isHealthy();
});

step("after a restart, the user logs in again and submits the dialog that was open", async () => {
  await follow("Topics");
  await page.getByLabel("Search topics").fill("orders");
  await shows("1 total");
  await press("Create topic");
  await fill({ Name: "shipments", Partitions: "2" });
  console.log("kill 1");
  await isStale("This node is not responding");
  console.log("start 1");
  await loginOverlay.waitFor({ timeout: 120_000 });
  await page.keyboard.press("Escape");
  await page.keyboard.press("Escape");
  await loginOverlay.waitFor();
  await inspect("login-again");
  await logIn("admin", PASSWORD);
  await loginOverlay.waitFor({ state: "detached" });
  await staleNotice.waitFor({ state: "detached" });
  assert.equal(await page.getByLabel("Search topics").inputValue(), "orders");
  await submit("Create", "moldau topics create shipments -p 2");
  await page.getByRole("heading", { name: "shipments" }).waitFor();
});

step("a change that finds its session ended waits for the user", async () => {
  await press("Add partitions");
  await dialog.locator("code").waitFor();
  await setHidden(true); // No refresh notices the end first.
  await api("DELETE", "session");
  await dialog.locator("form").evaluate((/** @type {HTMLFormElement} */ form) => form.requestSubmit());
  await loginOverlay.waitFor();
  await setHidden(false);
  await logIn("admin", PASSWORD);
  await loginOverlay.waitFor({ state: "detached" });
  await shows("the change was not sent");
  assert.equal((await api("GET", "topics/shipments")).partitions, 2);
  await submit("Add", "moldau topics alter shipments -p 3");
  await shows("3 total");
});

step("another user who logs in gets nothing of the page", async () => {
  await allowGuest("read", "topic", "orders");
  await allowGuest("describe", "topic", "payments");
  await allowGuest("write", "topic", "drafts");
  await allowGuest("describe", "group", "billing");
  await api("POST", "topics/orders/records", { partition: 0, value: { text: "first" } });
  await open("overview");
  await shows("Active nodes");
  await page.keyboard.press("/");
  await dialog.waitFor();
  await api("DELETE", "session");
  await loginOverlay.waitFor();
  const reloaded = page.waitForEvent("load");
  await logIn("guest", PASSWORD);
  await reloaded;
  await page.getByRole("heading", { name: "Topics" }).waitFor();
  assert.equal(await dialog.count(), 0);
});

step("a user with few rights is offered only what the ACLs allow", async () => {
  const actions = page.locator("main").locator(".page-header, .toolbar .actions").getByRole("button");
  const tabs = page.getByRole("navigation", { name: "Sections" }).getByRole("link");
  await open("");
  await row("orders").waitFor();
  await inspect("few-rights");
  assert.deepEqual(await labelsOf(page.getByRole("navigation", { name: "Main" }).getByRole("link")), [
    "Topics",
    "Records",
    "Schemas",
    "Groups",
    "Access",
  ]);
  assert.deepEqual(await labelsOf(actions), []);
  await follow("payments");
  await shows("Replicas and ISR");
  assert.deepEqual(await labelsOf(tabs), ["Partitions", "Consumers", "Retention"]);
  assert.equal(await page.getByRole("button", { name: /^(Delete|Add)/ }).count(), 0);
  await open("topics/orders/records");
  await shows("first");
  assert.deepEqual(await labelsOf(actions), ["Refresh", "Export"]);
  await follow("Access");
  await shows("No open transactions");
  assert.deepEqual(await labelsOf(tabs), ["Transactions"]);
  await press("Log out");
  await logIn("admin", PASSWORD);
  await shows("Active nodes");
  assert.deepEqual((await api("GET", "acls/denials")).items, []);
});

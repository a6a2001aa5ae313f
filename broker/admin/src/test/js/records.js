// Lists, searches and exports records, and follows the recipe for a poison record, on the node of ConsoleRecordsIT.
import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";
import { after } from "node:test";
import { browser, dialog, inspect, open, page, press, row, shows, step } from "./browser.js";

after(() => browser.close());

const records = page.getByRole("list", { name: "Records", exact: true }).getByRole("listitem");
const verdict = page.getByRole("list", { name: "Verdict" });

/**
 * Lets the test class run a command.
 * @param {string} command
 */
function run(command) {
  console.log(command);
}

step("the record that blocks a group is shown with the command that skips it", async () => {
  await open("groups/billing");
  await verdict.getByText("A member is stuck.").waitFor();
  await shows("Position in orders-0");
  await shows("Offset 3, after 2 records, does not decode.");
  await shows("<b>oops</b>");
  await shows("moldau groups skip billing --topic orders:0 --offset 1-3 --execute");
  await inspect("group-position");
});

step("the lag has the partitions of a stuck member that have no commit", async () => {
  assert.match(await page.locator(".stat").first().innerText(), /^Lag\s+6\s*records/i);
  const cells = page.getByRole("table", { name: "Partitions without an offset" }).getByRole("cell");
  assert.equal(await cells.last().innerText(), "2");
});

step("records are filtered by whether they decode", async () => {
  await page.getByRole("link", { name: "List the records that do not decode" }).click();
  await shows(/^1 record · searched 4 records/);
  assert.ok(await page.getByLabel("Does not decode").isChecked());
  assert.match(await records.innerText(), /Not decoded\s+<b>oops/);
  await records.getByRole("button").click();
  await shows("values are JSON, and this one is not");
  await shows(/^moldau consume orders .*--undecodable/);
  await inspect("records-undecodable");
  await page.getByLabel("Does not decode").uncheck();
  await shows(/^4 records/);
});

step("after a skip, a group without members is not called too slow", async () => {
  await open("groups/stopped");
  const skip = page.locator("code").filter({ hasText: "moldau groups skip" });
  run(await skip.innerText());
  await skip.waitFor({ state: "detached" });
  await row(/orders.*No member.*4/s).waitFor();
  assert.match(await verdict.innerText(), /^No member consumes\./);
});

step("a stopped search does not say that no record matches", async () => {
  await open("records/orders");
  await shows(/^7 records/);
  await page.route(/search=absent/, () => {});
  await page.getByLabel("Search records").fill("absent");
  await press("Stop");
  await shows("The search stopped before the end");
  assert.equal(await page.getByText("No record matches").count(), 0);
  await page.unrouteAll({ behavior: "ignoreErrors" });
  await press("Continue the search");
  await shows("No record matches the search");
});

step("a list that could not be read is read when the node responds again", async () => {
  await open("groups");
  await page.route(/topics\/orders\/records/, (route) => route.abort());
  await open("records/orders");
  await shows("This node is not responding.");
  await page.unrouteAll({ behavior: "ignoreErrors" });
  await shows(/^7 records/);
});

step("an export just after typing a search has only its records", async () => {
  await open("topics/orders/records");
  await shows(/^7 records/);
  // In one task, so that the delay of the search cannot end in between.
  await page.getByLabel("Search records").evaluate(async (/** @type {HTMLInputElement} */ input) => {
    input.value = "oops";
    input.dispatchEvent(new Event("input", { bubbles: true }));
    await Promise.resolve();
    [...document.querySelectorAll("button")].find((each) => each.textContent === "Export")?.click();
  });
  await dialog.getByText("Only those that contain oops").waitFor();
  const download = page.waitForEvent("download");
  await press("Download", dialog);
  const lines = (await readFile(await (await download).path(), "utf8")).trim().split("\n");
  assert.deepEqual(
    lines.map((line) => JSON.parse(line).value),
    ["<b>oops</b>"],
  );
});

step("trimmed records leave the list", async () => {
  await open("records/notes");
  await shows(/^3 records/);
  run("moldau topics trim notes --before 2 --execute");
  await shows("This list no longer has 2 records that the topic has deleted.");
  assert.match(await records.innerText(), /third/);
});

step("the records of a deleted topic are not listed for its successor", async () => {
  run("recreate notes");
  await shows("successor");
  assert.equal(await records.count(), 1);
});

step("compacted records leave the list", async () => {
  await open("records/prices");
  await shows(/^2 records/);
  run("compact prices");
  await shows("This list no longer has 1 record that the topic has deleted.");
  assert.match(await records.innerText(), /new price/);
});

step("a record is no longer pending after its transaction", async () => {
  run("begin a transaction");
  await open("records/payments?start=live");
  await shows("Pending");
  run("abort the transaction");
  await shows("Aborted");
});

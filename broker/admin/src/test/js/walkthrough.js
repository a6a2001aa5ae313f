// Uses every screen and action of the console on the cluster that ConsoleWorkload has prepared.
import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";
import { after } from "node:test";
import {
  browser,
  dialog,
  fill,
  follow,
  inspect,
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

const MARKUP = "<img src=x onerror=alert(1)><b>bold</b>";
const records = page.getByRole("list", { name: "Records" }).getByRole("listitem");

after(() => browser.close());

/** @param {string} text */
async function expand(text) {
  const record = records.filter({ hasText: text }).first();
  await record.getByRole("button").first().click();
  return record;
}

/** @param {number} count */
function listsRecords(count) {
  return shows(new RegExp(`^${count} records?\\b`));
}

/** @param {string} format */
async function exported(format) {
  await press("Export");
  await fill({ Format: format });
  const partial = page.waitForEvent("download");
  await press("Download", dialog);
  assert.match((await partial).suggestedFilename(), /^samples-partial\./);
  await shows("Its transaction is still open.");
  await dialog.getByLabel("Include the records of aborted and open transactions").check();
  const download = page.waitForEvent("download");
  await submit("Download", "-X isolation.level=read_uncommitted");
  return readFile(await (await download).path(), "utf8");
}

step("login", async () => {
  await open("");
  await logIn("admin", "wrong");
  await page.getByRole("alert").waitFor();
  await inspect("login");
  await logIn("admin", setting("CONSOLE_PASSWORD"));
  await page.getByRole("heading", { name: "Overview" }).waitFor();
});

step("schemas", async () => {
  await follow("Schemas");
  await shows("No schemas to show");
  const fields = [{ name: "id", type: "int", doc: MARKUP }];
  const schemas = [fields, [...fields, { name: "note", type: "string", default: "" }], [{ name: "id", type: "long" }]];
  await page.evaluate(async (all) => {
    const { csrfToken } = await (await fetch("api/v1/session")).json();
    for (const each of all) {
      const body = JSON.stringify({ schema: JSON.stringify({ type: "record", name: "Order", fields: each }) });
      await fetch("api/v1/registry", {
        method: "POST",
        headers: { "X-Moldau-Token": csrfToken },
        body: JSON.stringify({ method: "POST", target: "/subjects/shop%2Forders-value/versions", body }),
      });
    }
  }, schemas);
  await page.getByRole("link", { name: "shop/orders-value" }).waitFor();
  await inspect("schemas");
  await page.getByRole("link", { name: "shop/orders-value" }).click();
  await shows("Version 3 can read the data of version 2.");
  await shows("Version 2 cannot read all data of version 3.");
  await page.locator(".removed", { hasText: MARKUP }).waitFor();
  await inspect("schema");
  await page.getByLabel("Compare with").selectOption("1");
  await shows("moldau schemas diff");
  await page.getByRole("link", { name: "Version 1" }).click();
  await shows("moldau schemas show");
});

step("overview", async () => {
  await open("overview");
  await shows("The cluster is healthy.");
  await page.waitForFunction(() => document.querySelector(".chart .line")?.getAttribute("d")?.includes("L"));
  await page.reload();
  await page.locator(".chart").first().waitFor();
  assert.match(String(await page.locator(".chart .line").first().getAttribute("d")), /L/, "the history is lost");
  await press("5 minutes");
  await inspect("overview");
  await press("Pause");
  await submit("Pause", "moldau balance pause");
  await press("Resume");
  await submit("Resume", "moldau balance resume");
});

step("topics are searched, sorted and paged", async () => {
  await follow("Topics");
  await shows(/^1–50 of/);
  await press("Next page");
  await shows(/^51–/);
  await press("Size");
  await shows(/^1–50 of/);
  await page
    .locator("tbody tr")
    .first()
    .filter({ hasText: /[KM]iB/ })
    .waitFor();
  await inspect("topics");
  await page.getByLabel("Internal topics").check();
  await page.getByLabel("Search topics").fill("__consumer");
  await row("__consumer_offsets").waitFor();
  await page.getByLabel("Search topics").fill("");
});

step("a topic is found by keyboard and described", async () => {
  await open("overview");
  await shows("Active nodes");
  await page.keyboard.press("/");
  await dialog.waitFor();
  await page.keyboard.type("orders");
  await dialog.locator("[aria-busy=false]").getByRole("link").first().filter({ hasText: "orders" }).waitFor();
  await inspect("finder");
  await page.keyboard.press("ArrowDown");
  await page.keyboard.press("Enter");
  await page.getByRole("heading", { name: "orders" }).waitFor();
  await shows("Replicas and ISR");
  await inspect("topic");
  await follow("Consumers");
  await row("billing").waitFor();
  await follow("Producers");
  await shows("Last sequence");
  await inspect("producers");
  await follow("Retention");
  await shows("Base offset");
  await inspect("retention");
});

step("a topic is created and changed", async () => {
  await open("topics");
  await press("Create topic");
  await fill({ Name: "orders", Partitions: "2", Settings: "retention.ms=3600000" });
  await press("Create", dialog);
  await shows("already exists");
  await inspect("create-topic");
  await fill({ Name: "drafts" });
  await submit("Create", "moldau topics create drafts -p 2 -c retention.ms=3600000");
  await press("Add partitions");
  await submit("Add", "moldau topics alter drafts -p 3");
  await shows("3 total");
  await follow("Settings");
  await press("Edit segment.bytes");
  await fill({ Value: "2097152" });
  await submit("Save", "-c segment.bytes=2097152");
  await row("segment.bytes").filter({ hasText: "2 MiB" }).waitFor();
  await inspect("settings");
  await press("Edit segment.bytes");
  await dialog.getByLabel("Remove the override").check();
  await submit("Save", "--delete-config segment.bytes");
  await row("segment.bytes").filter({ hasText: "Default" }).waitFor();
});

step("records are produced, resent and tailed", async () => {
  await open("records");
  await page.getByLabel("Search topics").fill("drafts");
  await follow("drafts");
  await press("Live");
  await shows("Waiting for records");
  await press("Produce");
  await fill({ Key: "k 1", Value: '{"n":1}' });
  await press("Add a header", dialog);
  await fill({ "Header 1": "trace", "Value of header 1": "abc" });
  await inspect("produce");
  await submit(
    "Produce",
    `'{"key":"k 1","value":"{\\"n\\":1}","headers":[{"name":"trace","value":"abc"}]}' | moldau produce drafts --format json`,
  );
  const record = await expand("k 1");
  await press("Resend", record);
  await submit("Resend", "moldau consume drafts");
  await listsRecords(2);
  await press("Edit a copy");
  await page.getByPlaceholder(/as before/).waitFor();
  await fill({ "Value encoding": "null" });
  await submit("Produce", '"value":null,"headers":[{"name":"trace","value":"abc"}]');
  await listsRecords(3);
  await records.first().getByText("null").waitFor();
  await press("Pause");
  await press("Resume");
});

step("a record is encoded with the topic's schema", async () => {
  await page.evaluate(async () => {
    const { csrfToken } = await (await fetch("api/v1/session")).json();
    const schema = JSON.stringify({ type: "record", name: "Draft", fields: [{ name: "pages", type: "int" }] });
    const body = JSON.stringify({ schema });
    await fetch("api/v1/registry", {
      method: "POST",
      headers: { "X-Moldau-Token": csrfToken },
      body: JSON.stringify({ method: "POST", target: "/subjects/drafts-value/versions", body }),
    });
  });
  await press("Produce");
  await fill({ Value: '{"pages":"many"}' });
  await press("Produce", dialog);
  await dialog.getByRole("alert").filter({ hasText: "Field 'pages'" }).waitFor();
  await fill({ "Value encoding": "text" });
  await shows("--value-format text");
  await fill({ Value: '{"pages":12}', "Value encoding": "auto" });
  await submit("Produce", /moldau produce drafts --format json(?!.*--value-format)/);
  await listsRecords(4);
  const encoded = await expand('"pages"');
  await press("Edit a copy", encoded);
  assert.equal(await dialog.getByLabel("Value encoding").inputValue(), "avro");
  await page.keyboard.press("Escape");
});

step("a deleted topic is restored, then purged", async () => {
  const remove = async () => {
    await open("topics/drafts");
    await press("Delete");
    await shows("can be restored");
    await fill({ Name: "draft" });
    assert.ok(await dialog.getByRole("button", { name: "Delete" }).isDisabled());
    await fill({ Name: "drafts" });
  };
  await remove();
  await inspect("delete-topic");
  await submit("Delete", "moldau topics delete drafts");
  await press("Undo");
  await submit("Restore", "moldau topics undelete drafts --id");
  // Until the topic is shown, only the navigation has a link of this name.
  await shows("Replicas and ISR");
  await follow("Records");
  await listsRecords(4);
  await remove();
  await submit("Delete", "moldau topics delete drafts");
  await follow("Trash");
  await row("drafts").waitFor();
  await inspect("trash");
  await press("Purge drafts");
  await fill({ Name: "drafts" });
  await submit("Purge", "moldau topics purge drafts --id");
  await shows("The trash is empty");
});

step("records are deleted after a preview", async () => {
  await open("topics/payments");
  await press("Delete records");
  await fill({ Time: "2020-01-02T09:00", Name: "payments" });
  await shows("moldau topics trim payments --before @2020-01-02T00:00:00.000Z --execute");
  await fill({ "Time zone": "utc" });
  await shows("--before @2020-01-02T09:00:00.000Z");
  await fill({ Records: "offset", Offset: "7" });
  await shows("of payments has its own offsets");
  await fill({ Partition: "0" });
  await shows("Preview of 1 partition");
  await inspect("trim");
  await submit("Delete", "moldau topics trim payments --before 7 --partition 0 --execute");
  await page.getByRole("cell", { name: "7", exact: true }).waitFor();
  await press("Delete records");
  await fill({ Records: "end", Name: "payments" });
  await submit("Delete", "moldau topics empty payments --execute");
  await shows(/^Deleted [\d,]+ offsets of payments/);
});

step("broker settings are changed for the cluster and for a node", async () => {
  await open("settings");
  await page.getByLabel("Search settings").fill("log.retention.bytes");
  await press("Edit log.retention.bytes");
  await fill({ Value: "10737418240" });
  await inspect("edit-broker-setting");
  await submit("Save", "moldau configs set brokers log.retention.bytes=10737418240");
  await follow("Node 2");
  await page.getByLabel("Only those that are set").check();
  await row("log.retention.bytes").filter({ hasText: "Cluster" }).waitFor();
  await row("cluster.secret").filter({ hasText: "Hidden" }).waitFor();
  assert.ok(!(await page.content()).includes(setting("CONSOLE_PASSWORD")));
  await inspect("broker-settings");
  await press("Edit log.retention.bytes");
  await fill({ Value: "21474836480" });
  await submit("Save", "moldau configs set broker 2 log.retention.bytes=21474836480");
  await row("log.retention.bytes").filter({ hasText: "20 GiB" }).waitFor();
  await press("Edit log.retention.bytes");
  await dialog.getByLabel("Remove the override").check();
  await submit("Save", "moldau configs delete broker 2 log.retention.bytes");
  await row("log.retention.bytes").filter({ hasText: "10 GiB" }).waitFor();
});

step("records are read from each position and searched", async () => {
  await open("topics/orders/records");
  await listsRecords(50);
  await records.nth(2).getByRole("button").click();
  await inspect("records");
  await press("Load more");
  await listsRecords(100);
  await page.getByLabel("Partition", { exact: true }).selectOption("0");
  await press("Oldest");
  await records
    .first()
    .filter({ hasText: /offset 0/ })
    .waitFor();
  await press("Offset");
  await page.getByLabel("Start offset").fill("17");
  await records
    .first()
    .filter({ hasText: /offset 17/ })
    .waitFor();
  await press("Time");
  await records
    .first()
    .filter({ hasText: /offset 0/ })
    .waitFor();
  await page.getByLabel("Partition", { exact: true }).selectOption("");
  await page.getByLabel("Search records").fill("ORDER-100042");
  await shows(/^1 record · searched .* no more/);
  await page.getByLabel("Search in").selectOption("headers");
  await shows("No record matches the search");
});

step("untrusted records stay text on the screen and in exports", async () => {
  await open("records/samples");
  await press("Oldest");
  await records
    .first()
    .filter({ hasText: /offset 0/ })
    .waitFor();
  for (const text of [
    "주문이 접수되었습니다",
    "تم استلام الطلب",
    "\\u001b[2J",
    "\\u202e",
    "no schema with the id 7",
    "Aborted",
    "Pending",
    "empty",
  ]) {
    await shows(text);
  }
  await inspect("samples");
  const markup = await expand(MARKUP);
  await markup.getByRole("definition").getByText(MARKUP).waitFor();
  await inspect("markup");
  const json = await expand("large-number");
  assert.match(await json.locator("pre.json").innerText(), /\n {2}"id": 9007199254740993\n/);
  await press("Hex", json.getByRole("group", { name: "Format of the value" }));
  await shows("7b 22 69 64 22");
  const large = await expand("large-value");
  await press("Load up to 1 MiB", large);
  await shows("the-end");
  const lines = (await exported("json"))
    .trim()
    .split("\n")
    .map((line) => JSON.parse(line));
  assert.equal(lines[0].value, MARKUP);
  assert.equal(lines[0].offset, 0);
  const csv = await exported("csv");
  assert.match(csv, /SUM\(A1\)/);
  assert.doesNotMatch(csv, /(^|,)"?=SUM|[^\P{Cc}\r\n\t]/mu);
});

step("groups of each type are described", async () => {
  await follow("Groups");
  await row("billing").waitFor();
  await inspect("groups");
  await page.getByLabel("Type").selectOption("share");
  await row("billing").waitFor({ state: "detached" });
  await follow("mailer");
  await shows("To redeliver");
  await inspect("share-group");
  await open("groups/billing");
  await row("billing-1").waitFor();
  await shows("Offset lag over time");
  await page.getByRole("list", { name: "Verdict" }).waitFor();
  await inspect("group");
  await follow("Members");
  await row("billing-1").waitFor();
  await inspect("members");
  await open("groups/analytics/rebalances");
  await shows("Epoch 1");
  await inspect("rebalances");
});

step("the Lag column fits a laptop's screen with the figures of a large cluster", async () => {
  const large = { offset: "12345678901", lagRecords: "123456789", lagSeconds: 86_340, cause: "open_transaction" };
  const rates = { writtenPerSecond: 123_000, readPerSecond: 12_300, clientId: "consumer-billing-service-12" };
  await page.route(/\/groups\/billing\/(offsets|lag)/, async (route) => {
    const json = await (await route.fetch()).json();
    for (const each of json.items ?? json.partitions) {
      Object.assign(each, large, rates, {
        topic: "billing.invoices.approved.v2",
        committedAtMs: Date.now() - 86_340_000,
      });
    }
    await route.fulfill({ json });
  });
  try {
    await open("groups/billing");
    await row("123,456,789").filter({ hasText: "12.3K" }).scrollIntoViewIfNeeded();
    await inspect("large-lag");
  } finally {
    await page.unrouteAll({ behavior: "ignoreErrors" });
  }
});

step("dead letters are listed, resent and redriven", async () => {
  await open("groups/mailer");
  await follow("Dead letters");
  await shows("The group has no dead-letter topic");
  await open("groups/printer/dead-letters");
  await shows("Up to 3 new");
  await inspect("dead-letters");
  await press("Resend", row("Offset rejected by client."));
  await shows("of its record at offset 0 of invoices");
  await inspect("resend-dead-letter");
  await submit("Resend", "moldau consume invoices -p 0 -o 0");
  await shows("Produced to invoices, partition 0, at offset 3");
  await press("Redrive");
  await inspect("redrive");
  await submit("Redrive", "moldau groups redrive printer --execute");
  await shows("Sent 3 records.");
  await shows("No dead letters");
  await page.getByLabel("Also those that a redrive has handled").check();
  await row("Handled").waitFor();
});

step("offsets are reset after a preview, and reset back", async () => {
  await open("groups/analytics");
  await press("Reset offsets");
  await fill({ "Reset to": "offset", Offset: "-5" });
  await shows("without a sign");
  await fill({ Offset: "5", Topic: "orders", Partitions: "0-3" });
  await shows("as a list");
  await fill({ "Reset to": "offset", Offset: "5", Topic: "orders", Partitions: "0" });
  await shows("Preview of 1 partition");
  await inspect("reset");
  await submit("Reset", "moldau groups reset-offsets analytics --topic orders:0 --to 5 --execute");
  const committed = row("orders").getByRole("cell", { name: "5", exact: true });
  await committed.waitFor();
  await follow("Offset history");
  await page.getByRole("button", { name: "Reset to here" }).last().waitFor();
  await inspect("history");
  await page.getByRole("button", { name: "Reset to here" }).last().click();
  await submit("Reset", "--to history@");
  await follow("Lag");
  await row("orders").waitFor();
  await committed.waitFor({ state: "detached" });
});

step("a group with an untrusted name has exact offsets and is deleted", async () => {
  await open("groups");
  await page.getByRole("link", { name: MARKUP }).click();
  await shows("9,007,199,254,740,993");
  await inspect("untrusted-group");
  await press("Delete");
  await fill({ Name: await dialog.locator(".hint bdi").innerText() });
  await submit("Delete", "moldau groups delete $'../<img");
  await row("billing").waitFor();
  await row(MARKUP).waitFor({ state: "detached" });
});

step("users are added, changed and deleted", async () => {
  await follow("Access");
  await press("Add user");
  await fill({ User: "User:min ji", Password: "first" });
  await press("Add", dialog);
  await dialog.getByRole("alert").filter({ hasText: "Write 'min ji'." }).waitFor();
  await fill({ User: "min ji" });
  await submit("Add", "moldau users add 'min ji'");
  await press("Change the password of min ji");
  await fill({ Password: "second" });
  await submit("Change", "moldau users password");
  await inspect("users");
  await press("Delete min ji");
  await fill({ Name: "min ji" });
  await submit("Delete", "moldau users remove");
  await row("min ji").waitFor({ state: "detached" });
});

step("a denial is explained and allowed", async () => {
  await open("access/denials");
  await row("payments").waitFor();
  await inspect("denials");
  await press("Explain", row("payments"));
  await shows("Denied.");
  await inspect("explain");
  await page.keyboard.press("Escape");
  await press("Allow", row("payments"));
  await submit("Add", "moldau acls allow --principal User:guest --operation Describe --topic payments");
  await follow("ACLs");
  await row("payments").waitFor();
  await inspect("acls");
  await press("Explain access");
  await fill({ Principal: "guest", "Resource name": "payments", Operation: "describe" });
  await shows("Allowed.");
  await press("Close");
  await press("Delete the ACL of User:guest", row("payments"));
  await fill({ Name: "User:guest" });
  await submit("Delete", "moldau acls remove");
  await row("payments").waitFor({ state: "detached" });
});

step("a quota is set and removed", async () => {
  await open("access/quotas");
  await press("Set quota");
  await fill({ User: "guest", Produce: "1048576" });
  await inspect("set-quota");
  await submit("Save", "moldau quotas set producer_byte_rate=1048576 --for-user guest");
  await row("1 MiB/s").waitFor();
  await inspect("quotas");
  await press("Edit the quotas");
  await fill({ Produce: "" });
  await submit("Save", "moldau quotas delete producer_byte_rate --for-user guest");
  await shows("No quotas");
});

step("clients are listed and a transaction is aborted", async () => {
  await open("access/clients");
  await row(MARKUP).waitFor();
  await inspect("clients");
  await follow("Usage");
  await shows("Thread time");
  await row(MARKUP).waitFor();
  await inspect("client-usage");
  await follow("Transactions");
  await row("ledger").waitFor();
  await inspect("transactions");
  await press("Abort");
  await fill({ Name: "ledger" });
  await submit("Abort", "moldau transactions abort ledger");
  await shows("No open transactions");
});

step("a link shows its topics and its latest comparison", async () => {
  await follow("Links");
  await shows("No cluster links");
  await open("links/old/comparison");
  await shows("There is no such link");
  console.log("create a link");
  await shows("The clusters have not been compared");
  console.log("verify the link");
  await row("only this cluster has an authorizer").filter({ hasText: "Different" }).waitFor();
  await row("end-offsets").filter({ hasText: "Equal" }).waitFor();
  await shows("moldau link verify old");
  await inspect("link-comparison");
  await follow("Links");
  await row("old").waitFor();
  await inspect("links");
  await follow("old");
  await row("legacy").filter({ hasText: "Copying" }).waitFor();
  await shows("moldau link promote old");
  await inspect("link");
});

step("a killed node is reported, and the other nodes keep serving", async () => {
  await open("overview");
  await shows("Active nodes");
  console.log("kill node 3");
  await page
    .getByRole("list", { name: "Problems" })
    .getByText(/node 3/i)
    .first()
    .waitFor();
  await page.locator(".node-state").getByText("Offline").waitFor();
  console.log("start a move");
  await shows("1 running move");
  await row("archive").waitFor();
  await shows("lack the traffic of node");
  await inspect("overview-degraded");
  await open("topics/orders");
  await shows("Node 3 out of sync");
  await inspect("topic-degraded");
  await follow("Records");
  await listsRecords(50);
  await open("groups/billing");
  await row("orders").waitFor();
});

step("the theme is switched, and another user sees only what ACLs allow", async () => {
  await press("Switch between light and dark");
  assert.equal(await page.evaluate(() => document.documentElement.style.colorScheme), "dark");
  await press("Switch between light and dark");
  await press("Log out");
  await logIn("guest", setting("CONSOLE_PASSWORD"));
  await row("orders").waitFor();
  await shows("1 total");
  await open("settings");
  await shows("is not authorized");
  await inspect("denied");
  await follow("Topics");
  await page.context().clearCookies();
  await shows("Log in to Moldau");
});

// Makes changes from a page that was opened before its node restarted, in a cluster without logins.
// ConsoleIT performs the printed steps.
import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer, request } from "node:http";
import { after } from "node:test";
import { api, browser, dialog, fill, open, page, press, setting, shows, step, submit } from "./browser.js";

const staleNotice = page.locator("main > .stale-notice");

after(() => browser.close());

async function recordCount() {
  return (await api("GET", "topics/orders/records")).records.length;
}

step("a node that is down is not called healthy, and the page recovers", async () => {
  await open("overview");
  await api("POST", "topics", { name: "orders", partitions: 1 });
  await shows("The cluster is healthy.");
  console.log("kill 1");
  await shows("The cluster's health is unknown.");
  await staleNotice.filter({ hasText: /not responding.*Last current at/ }).waitFor();
  assert.equal(await page.getByText("The cluster is healthy.").count(), 0);
  console.log("start 1");
  await shows("The cluster is healthy.");
  await staleNotice.waitFor({ state: "detached" });
});

step("a change from the page that was opened before the restart is sent once", async () => {
  /** @type {number[]} */
  const statuses = [];
  page.on("response", (response) => response.url().endsWith("/records") && statuses.push(response.status()));
  await open("topics/orders/records");
  await press("Produce");
  await fill({ Value: "after the restart" });
  await submit("Produce", "moldau produce orders");
  assert.deepEqual(statuses, [200]);
  assert.equal(await recordCount(), 1);
});

step("a change whose connection closes before the response is made once", async () => {
  let changes = 0;
  const proxy = createServer((incoming, outgoing) => {
    const { method, headers } = incoming;
    const forwarded = request(setting("CONSOLE_URL") + incoming.url, { method, headers }, (response) => {
      if (method === "POST" && incoming.url?.endsWith("/records") && ++changes === 1) {
        response.resume();
        incoming.socket.destroy();
      } else {
        response.pipe(outgoing.writeHead(response.statusCode ?? 502, response.headers));
      }
    });
    incoming.pipe(forwarded.on("error", () => incoming.socket.destroy()));
  });
  proxy.keepAliveTimeout = 0;
  await once(proxy.listen(0, "127.0.0.1"), "listening");
  const { port } = /** @type {import("node:net").AddressInfo} */ (proxy.address());
  const proxied = await browser.newPage();
  try {
    await proxied.goto(`http://127.0.0.1:${port}/#/topics/orders/records`);
    await press("Produce", proxied);
    await proxied.getByLabel("Value", { exact: true }).fill("through the proxy");
    await press("Produce", proxied.getByRole("dialog"));
    await proxied.getByText("The change may have been made.").waitFor();
    assert.equal(changes, 2, "Chromium sends the request again by itself");
    assert.equal(await recordCount(), 2);
  } finally {
    await proxied.close();
    proxy.close().closeAllConnections();
  }
});

step("a dialog is not submitted to another cluster at the same address", async () => {
  await open("topics");
  await press("Create topic");
  await fill({ Name: "for-the-first-cluster" });
  // The page learns of the new cluster only through its change.
  await page.route(/api\/v1\/(?!session|topics$)/, (route) => route.abort());
  console.log("kill 1");
  await page.waitForFunction(() => document.querySelector(".stale-notice"));
  await press("Create", dialog);
  await shows("The change was not sent.");
  console.log("replace the cluster");
  const topics = `${setting("CONSOLE_URL")}/api/v1/topics`;
  const isEmpty = async () => (await (await fetch(topics)).json()).total === 0;
  while (!(await isEmpty().catch(() => false))) {
    await page.waitForEvent("requestfailed");
  }
  const reloaded = page.waitForEvent("load");
  await press("Create", dialog);
  await reloaded;
  await page.unrouteAll();
  assert.equal(await dialog.count(), 0);
  assert.ok(await isEmpty());
});

// Shows a standby, and then the same cluster after its peer was promoted.
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { browser, follow, incidents, inspect, open, row, shows } from "./browser.js";

after(() => browser.close());

test("a pair shows its roles, the age of its copy and the next command", async () => {
  await open("topics");
  await shows("This cluster is the standby of the pair dr");
  await follow("Show the pair");
  await shows("moldau link switchover dr -b 127.0.0.1:");
  await row("Schemas").waitFor();
  await inspect("pair-standby");
  console.log("fence the cluster");
  await shows("because the other cluster of the pair dr was promoted");
  await shows("moldau link failback dr -b 127.0.0.1:");
  await inspect("pair-fenced");
  assert.deepEqual(incidents, []);
});

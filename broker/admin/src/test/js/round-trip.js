// Reads and produces a record in the console, on the cluster of FeaturesIT.
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { browser, fill, follow, incidents, open, press, row, shows, submit } from "./browser.js";

after(() => browser.close());

test("a record is shown as text, and another one is produced", async () => {
  await open("overview");
  await shows("Active nodes");
  await follow("Topics");
  await row("notes").waitFor();
  await open("topics/notes/records");
  await shows("<b>from a client</b>");
  await press("Produce");
  await fill({ Value: "from the console" });
  await submit("Produce", "moldau produce notes");
  assert.deepEqual(incidents, []);
});

// Checks that the console's copy of Preact is that of package.json. With --write, updates the copy.
import { readFileSync, writeFileSync } from "node:fs";

const VENDOR = "src/main/resources/io/moldau/broker/admin/console/vendor";
const FILES = { "preact.js": "dist/preact.mjs", "hooks.js": "hooks/dist/hooks.mjs", "LICENSE.txt": "LICENSE" };

for (const [copy, original] of Object.entries(FILES)) {
  const expected = readFileSync(`node_modules/preact/${original}`, "utf8").replace(
    /^\/\/# sourceMappingURL=.*\n?/m,
    "",
  );
  if (process.argv.includes("--write")) {
    writeFileSync(`${VENDOR}/${copy}`, expected);
  } else if (readFileSync(`${VENDOR}/${copy}`, "utf8") !== expected) {
    throw new Error(`${VENDOR}/${copy} differs from the package; run 'npm run vendor'.`);
  }
}

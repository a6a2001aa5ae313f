// Prints the problems that the overview shows, one per line.
import { browser, open, page } from "./browser.js";

try {
  await open("overview");
  const problems = page.getByRole("list", { name: "Problems" }).getByRole("listitem");
  await problems.first().waitFor();
  console.log((await problems.allTextContents()).join("\n"));
} finally {
  await browser.close();
}

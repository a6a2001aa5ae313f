// Prints how long each list page takes, from the navigation until its rows are in the document.
import { browser, open, page, shows } from "./browser.js";

const ROUNDS = 5;

/** Longer than the node reuses its reports. */
const PAUSE_MS = 1100;

/**
 * The location of each page, and an element that it has only when its data has arrived. The first page that needs a
 * report waits for it, so the two full lists precede the other pages.
 */
const PAGES = {
  topics: "table[aria-label=topics]",
  groups: "table[aria-label=groups]",
  overview: ".nodes",
  "topics/wide": "table[aria-label=partitions]",
  "topics/wide/consumers": "table[aria-label=groups]",
  "groups/group-0": "table[aria-label=partitions]",
};

/**
 * Runs in the page.
 * @param {[string, string]} target
 * @returns {Promise<number>}
 */
function timeNavigation([fragment, selector]) {
  return new Promise((resolve, reject) => {
    const startMs = performance.now();
    setTimeout(() => reject(new Error(`${fragment} did not load`)), 60_000);
    new MutationObserver((_, observer) => {
      if (document.querySelector(selector)?.getBoundingClientRect()) {
        observer.disconnect();
        resolve(performance.now() - startMs);
      }
    }).observe(document.body, { childList: true, subtree: true });
    location.hash = `#/${fragment}`;
  });
}

try {
  for (const target of Object.entries(PAGES)) {
    const times = [];
    for (let round = 0; round < ROUNDS; round++) {
      await open("none");
      await shows("Not found");
      await page.waitForTimeout(PAUSE_MS);
      times.push(Math.round(await page.evaluate(timeNavigation, target)));
    }
    console.log(`page ${target[0]} slowest ${Math.max(...times)} ms of ${times.join(" ")}`);
  }
} finally {
  await browser.close();
}

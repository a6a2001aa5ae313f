// Uses the console behind a proxy whose user has the name of a cluster user, but another password.
import assert from "node:assert/strict";
import { browser, fill, incidents, logIn, open, page, press, setting, shows, submit } from "./browser.js";

/**
 * The realm of each dialog in which the browser would ask for a password.
 * @type {string[]}
 */
const prompts = [];

try {
  const devTools = await page.context().newCDPSession(page);
  // Either command fails if the page has cancelled the request.
  devTools.on("Fetch.requestPaused", ({ requestId }) =>
    devTools.send("Fetch.continueRequest", { requestId }).catch(() => null),
  );
  devTools.on("Fetch.authRequired", ({ requestId, authChallenge }) => {
    prompts.push(authChallenge.realm);
    devTools
      .send("Fetch.continueWithAuth", {
        requestId,
        authChallengeResponse: { response: "ProvideCredentials", username: "admin", password: "proxy-password" },
      })
      .catch(() => null);
  });
  await devTools.send("Fetch.enable", { handleAuthRequests: true });

  await open("topics");
  await logIn("admin", "wrong");
  await shows("the credentials are not valid");
  await logIn("admin", setting("CONSOLE_PASSWORD"));
  await press("Create topic");
  await fill({ Name: "proxied" });
  await submit("Create", "moldau topics create proxied");

  // The next refresh finds that the session has ended.
  await page.context().clearCookies();
  await logIn("admin", setting("CONSOLE_PASSWORD"));
  await press("Log out");
  await shows("Log in to Moldau");

  assert.deepEqual(prompts, ["Operators"]);
  assert.deepEqual(incidents, []);
} finally {
  await browser.close();
}

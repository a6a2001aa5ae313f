/// Tests that keep the documentation correct: they run the commands in README.md and
/// docs/operate/security.md, generate docs/reference/commands.md, and check the links of all pages.
package io.moldau.chaos.readme;

/// Tests that keep the documentation correct: they run the commands in README.md and
/// docs/security.md, generate docs/commands.md, and check the links of all pages.
package io.moldau.chaos.readme;

/// Tests that keep the documentation correct: they run the commands in README.md, the tutorials and
/// some task pages, generate docs/reference/commands.md, and check the links of all pages.
package io.moldau.chaos.readme;

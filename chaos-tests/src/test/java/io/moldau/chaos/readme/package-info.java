/// Tests that run the commands in README.md and docs/security.md, so that the documentation stays
/// correct.
package io.moldau.chaos.readme;

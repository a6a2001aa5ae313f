/// Observes the sockets and files of a node, and compares them with `docs/reference/exposure.md`.
package io.moldau.chaos.exposure;

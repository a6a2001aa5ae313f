/// The HTTP endpoint that controls test clusters: faults, leader moves, topics and waits. The Java
/// test kit and tests in other languages use the same routes; see docs/reference/testkit.md.
@NullMarked
package io.moldau.cli.dev.control;

import org.jspecify.annotations.NullMarked;

/// What depends on Ratis's internals: its implementation classes, its threads, and the names and
/// formats of its files. Check this package before an upgrade of Ratis; see decision 0031.
@NullMarked
package io.moldau.quorum.ratis;

import org.jspecify.annotations.NullMarked;

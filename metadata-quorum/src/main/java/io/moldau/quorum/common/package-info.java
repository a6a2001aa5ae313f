/// What all parts of the quorum share: its configuration, its members and their addresses, its
/// leader, and its failures.
@NullMarked
package io.moldau.quorum.common;

import org.jspecify.annotations.NullMarked;

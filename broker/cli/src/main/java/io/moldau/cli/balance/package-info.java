/// `moldau balance` and `moldau partitions`, and the waiting for moves that other commands share.
@NullMarked
package io.moldau.cli.balance;

import org.jspecify.annotations.NullMarked;

/// A seeded in-memory disk that injects faults and loses unflushed data in a crash.
///
/// It uses no real file, thread or clock. It serves the tests and `moldau chaos sim`; a broker
/// never uses it.
@NullMarked
package io.moldau.env.sim;

import org.jspecify.annotations.NullMarked;

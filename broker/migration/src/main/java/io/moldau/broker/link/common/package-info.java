/// The parts that the threads of a cluster link share: metadata access and waiting.
@NullMarked
package io.moldau.broker.link.common;

import org.jspecify.annotations.NullMarked;

/// Layout, validation and editing of v2 record batches in a buffer.
///
/// All code that knows the position of a batch field is in this package. It does no file I/O and
/// uses the compression codecs of `kafka-clients` and their libraries.
///
/// See <https://kafka.apache.org/documentation/#recordbatch>.
@NullMarked
package io.moldau.log.batch;

import org.jspecify.annotations.NullMarked;

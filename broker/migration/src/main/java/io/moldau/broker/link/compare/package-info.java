/// The comparison of this cluster with a source, which `verify` prints and each cutover must pass.
/// It changes neither cluster.
@NullMarked
package io.moldau.broker.link.compare;

import org.jspecify.annotations.NullMarked;

/// Clusters on one machine: `moldau dev`, and the process that hosts the clusters of the test kit.
@NullMarked
package io.moldau.cli.dev;

import org.jspecify.annotations.NullMarked;

/// Named profiles, which store the connection options of a cluster.
@NullMarked
package io.moldau.cli.profile;

import org.jspecify.annotations.NullMarked;

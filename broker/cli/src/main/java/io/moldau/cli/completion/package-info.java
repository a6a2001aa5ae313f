/// Shell completion scripts, generated from the commands and their options, and the lookup of topic
/// and group names that they call.
@NullMarked
package io.moldau.cli.completion;

import org.jspecify.annotations.NullMarked;

/// Shell completion scripts, generated from the commands and their options.
@NullMarked
package io.moldau.cli.completion;

import org.jspecify.annotations.NullMarked;

/// The entry point of the `moldau` executable.
///
/// [Main] selects a command from the subpackages, runs it and reports failures. Other modules add
/// commands through [ExtraCommand]. The launcher script in the `deploy` module starts it.
@NullMarked
package io.moldau.cli;

import org.jspecify.annotations.NullMarked;

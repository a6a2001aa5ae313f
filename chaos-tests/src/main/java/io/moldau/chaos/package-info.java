/// The `moldau chaos` command. The CLI discovers it as a service; its subcommands are implemented
/// in the subpackages.
@NullMarked
package io.moldau.chaos;

import org.jspecify.annotations.NullMarked;

/// Checks the package structure of the main code of all modules that ship.
package io.moldau.chaos.architecture;

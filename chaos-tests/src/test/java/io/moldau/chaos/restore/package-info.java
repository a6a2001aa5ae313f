/// Restores of whole clusters by the executable, and their failures.
package io.moldau.chaos.restore;

/// Tests of the archive, the Debian package, the container image and the scripts that release them.
package io.moldau.chaos.packages;

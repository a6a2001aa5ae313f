/// The commands that read an object store without a running cluster.
package io.moldau.cli.remote;

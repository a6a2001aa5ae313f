/// Reads and checks the YAML and JSON files of `moldau apply`, without a cluster.
///
/// [io.moldau.cli.apply.file.Setup] is the result. Each error names its file and line.
package io.moldau.cli.apply.file;

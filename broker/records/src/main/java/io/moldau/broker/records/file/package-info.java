/// Writes and reads records as JSON Lines and CSV.
package io.moldau.broker.records.file;

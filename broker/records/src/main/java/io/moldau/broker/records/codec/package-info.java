/// Decodes and encodes keys and values in all formats, for the commands and the admin API.
package io.moldau.broker.records.codec;

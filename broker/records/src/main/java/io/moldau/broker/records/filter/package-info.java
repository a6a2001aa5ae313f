/// Selects records by a text or by an expression in the Common Expression Language (CEL).
package io.moldau.broker.records.filter;

/// Parses JSON Schemas, writes their canonical forms and checks their compatibility.
package io.moldau.broker.registry.format.json;

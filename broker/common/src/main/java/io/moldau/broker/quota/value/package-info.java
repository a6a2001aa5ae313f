/// Quota entities and values as people write and read them, and the precedence of entities.
package io.moldau.broker.quota.value;

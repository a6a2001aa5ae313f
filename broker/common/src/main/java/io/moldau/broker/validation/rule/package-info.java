/// What a topic's settings require of its records, and why a record does not meet that.
package io.moldau.broker.validation.rule;

/// The node's work on topics in the trash: purging them, and finding what retention would delete
/// after a restoration.
package io.moldau.broker.trash;

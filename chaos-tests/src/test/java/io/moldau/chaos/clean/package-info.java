/// Log compaction in a real broker process that is killed while it compacts.
package io.moldau.chaos.clean;

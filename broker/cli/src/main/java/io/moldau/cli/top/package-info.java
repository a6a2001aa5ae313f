/// `moldau top`: scrapes the metrics of all nodes and displays rates, latencies and problems.
///
/// Only [TopCommand], the scrapers, [InteractiveTop] and [Terminal] do I/O. The other classes are
/// pure functions from two scrapes to the lines of the screen.
@NullMarked
package io.moldau.cli.top;

import org.jspecify.annotations.NullMarked;

/// Renders the report of a run as a self-contained HTML file, and as a text summary.
@NullMarked
package io.moldau.chaos.report;

import org.jspecify.annotations.NullMarked;

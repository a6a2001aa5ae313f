package io.moldau.cli.top;

import org.jspecify.annotations.Nullable;

/// The result of scraping one node.
///
/// @param alive whether the node is unfenced
/// @param page null if the node is fenced or the scrape failed
/// @param refusal the error message if the scrape failed
public record NodeReading(
        int id,
        String address,
        boolean alive,
        @Nullable MetricsPage page,
        @Nullable String refusal) {}

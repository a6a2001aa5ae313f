package io.moldau.cli.top;

import org.jspecify.annotations.Nullable;

/// The result of scraping one node.
///
/// @param alive whether the node is unfenced
/// @param metrics null if the node is fenced or the scrape failed
/// @param error the error message if the scrape failed
public record NodeScrape(
        int id,
        String address,
        boolean alive,
        @Nullable ScrapedMetrics metrics,
        @Nullable String error) {}

package io.moldau.broker.admin.model;

import java.util.List;

/// A part of a list.
///
/// @param total the number of items that match the search, on all pages
/// @param unavailableNodes the nodes whose data is missing from the items
public record Page<T>(List<T> items, int total, List<UnavailableNode> unavailableNodes) {}

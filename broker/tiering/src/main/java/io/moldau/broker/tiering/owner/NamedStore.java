package io.moldau.broker.tiering.owner;

import io.moldau.broker.objectstore.ObjectStore;

/// A store of this node.
///
/// @param url for messages
/// @param location the URL with the server, which tells two stores apart
public record NamedStore(String url, String location, ObjectStore store) {}

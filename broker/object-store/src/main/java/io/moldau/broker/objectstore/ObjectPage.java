package io.moldau.broker.objectstore;

import java.util.List;

/// A part of a listing.
///
/// @param more whether further objects may follow the last one
public record ObjectPage(List<StoredObject> objects, boolean more) {
    public ObjectPage {
        objects = List.copyOf(objects);
    }
}

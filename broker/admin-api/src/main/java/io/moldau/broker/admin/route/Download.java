package io.moldau.broker.admin.route;

import io.moldau.broker.text.TextContent;
import java.util.Map;

/// A response that is not JSON.
///
/// @param headers further response headers
public record Download(String contentType, TextContent content, Map<String, String> headers) {
    public Download(String contentType, String text, Map<String, String> headers) {
        this(contentType, new TextContent.Whole(text), headers);
    }

    public String text() {
        return content.text();
    }

    /// Returns the most heap that the text takes, or 0 if it is written only on demand.
    public long heapBytes() {
        return content instanceof TextContent.Whole(var text) ? 2L * text.length() : 0;
    }
}

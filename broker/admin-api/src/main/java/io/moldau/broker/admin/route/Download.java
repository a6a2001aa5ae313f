package io.moldau.broker.admin.route;

import java.util.Map;

/// A response that is not JSON.
///
/// @param headers further response headers
public record Download(String contentType, String text, Map<String, String> headers) {}

package io.moldau.broker.net;

import java.util.List;

/// A response as it is sent, including its length prefix.
///
/// @param memoryBytes the memory that the parts hold, without records
record EncodedResponse(List<ResponsePart> parts, int sizeBytes, long memoryBytes) {
    void release() {
        parts.forEach(ResponsePart::release);
    }
}

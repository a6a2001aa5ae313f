package io.moldau.broker.net;

import io.moldau.broker.api.RecordPayload;
import io.netty.channel.DefaultFileRegion;

/// Records that are transferred from a file to the socket with `sendfile`. The log owns the file,
/// so deallocation releases the payload instead of closing the file as [DefaultFileRegion] does.
final class PayloadRegion extends DefaultFileRegion {
    private final RecordPayload payload;

    PayloadRegion(RecordPayload payload) {
        super(payload.channel(), payload.position(), payload.sizeInBytes());
        this.payload = payload;
    }

    RecordPayload payload() {
        return payload;
    }

    @Override
    protected void deallocate() {
        payload.release();
    }
}

package io.moldau.chaos.fuzz;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.moldau.broker.replication.stream.IncomingFrame;
import io.moldau.proto.replication.Accepted;
import io.moldau.proto.replication.Diverged;
import io.moldau.proto.replication.LeaderFrame;
import io.moldau.proto.replication.LeaderHeader;
import io.moldau.proto.replication.Rejected;
import io.moldau.proto.replication.Update;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.util.Random;

/// Fuzzes the decoder of the frames that a follower receives. Protobuf's own parser must read every
/// frame that it accepts, and find the same updates and the same amount of records.
final class LeaderFrameFuzzTarget implements FuzzTarget {
    private static final int UPDATES_MAX = 4;
    private static final int RECORD_BYTES_MAX = 200;

    @Override
    public byte[] generate(Random random) {
        var header = LeaderHeader.newBuilder();
        int recordBytes = 0;
        for (int i = random.nextInt(UPDATES_MAX + 1); i > 0; i--) {
            var update = update(random);
            recordBytes += update.getRecordsBytes();
            header.addUpdates(update);
        }
        return LeaderFrame.newBuilder()
                .setHeader(header)
                .setRecords(ByteString.copyFrom(new byte[recordBytes]))
                .build()
                .toByteArray();
    }

    private static Update update(Random random) {
        var update =
                Update.newBuilder()
                        .setHandle(random.nextInt(UPDATES_MAX))
                        .setLeaderEpoch(random.nextInt(-1, 3))
                        .setHighWatermark(random.nextInt(100))
                        .setRecordsBytes(random.nextInt(2) * random.nextInt(RECORD_BYTES_MAX));
        return switch (random.nextInt(4)) {
            case 0 -> update.setAccepted(Accepted.newBuilder().setFromOffset(1)).build();
            case 1 -> update.setDiverged(Diverged.newBuilder().setEndOffset(1)).build();
            case 2 -> update.setRejected(Rejected.newBuilder().setError(1)).build();
            default -> update.build();
        };
    }

    @Override
    public String run(byte[] input) {
        var bytes = Unpooled.copiedBuffer(input);
        String behaviour;
        try (var frame = IncomingFrame.decode(bytes)) {
            behaviour = compare(frame, input);
        } catch (IOException e) {
            behaviour = Behaviours.withoutNumbers(String.valueOf(e.getMessage()));
        } catch (FuzzFailureException e) {
            throw e;
        } catch (RuntimeException e) {
            throw new FuzzFailureException("the frame decoder threw an exception", e);
        }
        if (input.length > 0 && bytes.refCnt() != 0) {
            throw new FuzzFailureException("the frame's buffer was not released", null);
        }
        return behaviour;
    }

    private static String compare(IncomingFrame frame, byte[] input) {
        LeaderFrame expected;
        try {
            expected = LeaderFrame.parseFrom(input);
        } catch (InvalidProtocolBufferException e) {
            throw new FuzzFailureException("a malformed frame was accepted", e);
        }
        if (!frame.updates().equals(expected.getHeader().getUpdatesList())
                || frame.recordsBytes() != expected.getRecords().size()) {
            throw new FuzzFailureException("protobuf reads the frame differently", null);
        }
        return "accepted with %s updates".formatted(Math.min(frame.updates().size(), UPDATES_MAX));
    }
}

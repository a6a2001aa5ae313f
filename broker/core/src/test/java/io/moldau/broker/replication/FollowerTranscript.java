package io.moldau.broker.replication;

import io.moldau.metadata.PartitionImage;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Scanner;

/// Drives a follower on node 2, whose leader is node 1 in epoch 5. Effects are applied to the log.
/// Each record is one byte that holds its epoch.
final class FollowerTranscript extends Transcript {
    private final ListLog log;
    private final FollowerReplica follower;

    FollowerTranscript(ListLog log) {
        this.log = log;
        follower = new FollowerReplica(image(1, 5), log, ReplicationSettings.DEFAULT, nowMs);
    }

    private static PartitionImage image(int leader, int epoch) {
        var all = List.of(1, 2, 3);
        return new PartitionImage(leader, epoch, epoch, all, all, List.of(), List.of());
    }

    @Override
    void execute(String command, Scanner arguments) {
        step(
                switch (command) {
                    case "connected" -> new FollowerEvent.Connected(arguments.nextLong());
                    case "disconnected" -> new FollowerEvent.Disconnected(arguments.nextLong());
                    case "accepting" -> new FollowerEvent.Accepting(arguments.nextLong());
                    case "accepted" ->
                            new FollowerEvent.Accepted(arguments.nextLong(), arguments.nextLong());
                    case "diverged" ->
                            new FollowerEvent.Diverged(
                                    arguments.nextLong(),
                                    arguments.nextInt(),
                                    arguments.nextLong());
                    case "rejected" -> new FollowerEvent.Fenced(arguments.nextLong(), -1);
                    case "leader" ->
                            new FollowerEvent.MetadataChanged(
                                    image(arguments.nextInt(), arguments.nextInt()));
                    case "received" -> received(arguments);
                    case "flush" -> {
                        log.flush();
                        yield FollowerEvent.Appended.EVENT;
                    }
                    case "wait" -> {
                        nowMs += arguments.nextLong();
                        yield FollowerEvent.Tick.EVENT;
                    }
                    default -> throw new IllegalArgumentException(command);
                });
    }

    /// Parses `received SESSION LEADER_EPOCH committed N start N expired N records EPOCHS`.
    private static FollowerEvent received(Scanner arguments) {
        long session = arguments.nextLong();
        int epoch = arguments.nextInt();
        long committed = 0;
        long start = 0;
        long expired = 0;
        var records = ByteBuffer.allocate(0);
        while (arguments.hasNext()) {
            switch (arguments.next()) {
                case "committed" -> committed = arguments.nextLong();
                case "start" -> start = arguments.nextLong();
                case "expired" -> expired = arguments.nextLong();
                case "records" -> records = records(arguments);
                default -> throw new IllegalArgumentException();
            }
        }
        return new FollowerEvent.Received(session, epoch, committed, start, expired, records);
    }

    private static ByteBuffer records(Scanner arguments) {
        var buffer = ByteBuffer.allocate(100);
        while (arguments.hasNextByte()) {
            buffer.put(arguments.nextByte());
        }
        return buffer.flip();
    }

    private void step(FollowerEvent event) {
        boolean appended = false;
        for (var effect : follower.step(event, nowMs)) {
            output.add(perform(effect));
            appended |= effect instanceof FollowerEffect.Append;
        }
        if (appended) {
            step(FollowerEvent.Appended.EVENT);
        }
    }

    private String perform(FollowerEffect effect) {
        return switch (effect) {
            case FollowerEffect.Open(var session, var epoch, var offset, var last) ->
                    "open %s in %s at %s after %s".formatted(session, epoch, offset, last);
            case FollowerEffect.Append(var records) -> {
                int count = records.remaining();
                while (records.hasRemaining()) {
                    log.append(records.get(), 1);
                }
                yield "append " + count;
            }
            case FollowerEffect.TruncateTo(var offset) -> {
                log.truncateTo(offset);
                yield "truncate to " + offset;
            }
            case FollowerEffect.TruncateFullyAndStartAt(var offset) -> {
                log.startFreshAt(offset);
                yield "restart log at " + offset;
            }
            case FollowerEffect.CopyAgainFrom(var offset) -> {
                log.startFreshAt(offset);
                yield "copy again from " + offset;
            }
            case FollowerEffect.ResumeCopyAt(var offset) -> {
                log.truncateTo(offset);
                yield "copy again from " + offset;
            }
            case FollowerEffect.ExpiredUpTo(var offset) -> {
                log.expireUpTo(offset);
                yield "expired up to " + offset;
            }
            case FollowerEffect.Acknowledge(_, var offset) -> "ack " + offset;
            case FollowerEffect.HighWatermark(var offset) -> {
                log.noteHighWatermark(offset);
                yield "committed " + offset;
            }
            case FollowerEffect.LogStart(var offset) -> {
                log.logStart(offset);
                yield "delete below " + offset;
            }
        };
    }
}

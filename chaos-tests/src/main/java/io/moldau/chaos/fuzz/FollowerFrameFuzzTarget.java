package io.moldau.chaos.fuzz;

import com.google.protobuf.InvalidProtocolBufferException;
import io.moldau.broker.replication.stream.LeaderStream;
import io.moldau.proto.metadata.Uuid;
import io.moldau.proto.replication.Ack;
import io.moldau.proto.replication.FollowerFrame;
import io.moldau.proto.replication.Hello;
import io.moldau.proto.replication.InvalidRecordsReport;
import io.moldau.proto.replication.LeaderFrame;
import io.moldau.proto.replication.Open;
import io.moldau.proto.replication.Update;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.file.Path;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;

/// Fuzzes a leader through its inter-node port, in the name of one of its followers. The leader may
/// close the stream, but it must continue to replicate to the real follower.
///
/// An input is one frame. It is sent after a valid `Hello`, on a connection of its own, which
/// replaces the streams of the real follower until that reconnects.
final class FollowerFrameFuzzTarget implements FuzzTarget {
    private static final long PREAMBLE = 0xF74D4C46L << Integer.SIZE;
    private static final int RESPONSE_TIMEOUT_MS = 30_000;
    private static final int INPUTS_PER_PROBE = 1_000;
    private static final int HANDLES = 3;
    private static final int END_HANDLE = -77_777;

    /// Stands for the id of the topic, which differs between runs.
    private static final Uuid TOPIC = Uuid.newBuilder().setLow(1).build();

    private final ReplicatedTopic topic;
    private int inputs;

    /// Starts two nodes with their data in `directory`.
    FollowerFrameFuzzTarget(Path directory) {
        topic = new ReplicatedTopic(directory);
    }

    @Override
    public byte[] generate(Random random) {
        var frame = FollowerFrame.newBuilder().setConsumedBytes(number(random));
        for (int i = random.nextInt(HANDLES); i >= 0; i--) {
            frame.addOpens(
                    Open.newBuilder()
                            .setHandle(random.nextInt(HANDLES))
                            .setTopicId(TOPIC)
                            .setPartition(random.nextInt(ReplicatedTopic.PARTITIONS + 1))
                            .setLeaderEpoch(random.nextInt(4) == 0 ? (int) number(random) : 0)
                            .setFetchOffset(number(random))
                            .setLastFetchedEpoch(random.nextInt(-1, 2)));
        }
        for (int i = random.nextInt(HANDLES); i > 0; i--) {
            frame.addAcks(
                    Ack.newBuilder()
                            .setHandle(random.nextInt(HANDLES))
                            .setLogEndOffset(number(random))
                            .setLogStartOffset(number(random)));
        }
        if (random.nextInt(4) == 0) {
            frame.addInvalidRecordsReports(
                    InvalidRecordsReport.newBuilder()
                            .setHandle(random.nextInt(HANDLES))
                            .setOffset(number(random)));
        }
        if (random.nextInt(4) == 0) {
            frame.addClosed(random.nextInt(HANDLES));
        }
        return frame.build().toByteArray();
    }

    private static long number(Random random) {
        return random.nextInt(6) == 0 ? random.nextLong() : random.nextInt(-1, 8);
    }

    @Override
    public String run(byte[] input) {
        if (++inputs % INPUTS_PER_PROBE == 0) {
            topic.checkReplication();
        }
        var frame = withTopicId(input);
        var responses = new TreeSet<String>();
        try (var socket = new Socket(InetAddress.getLoopbackAddress(), topic.leaderPort())) {
            socket.setTcpNoDelay(true);
            socket.setSoLinger(true, 0); // Otherwise a long run exhausts the ephemeral ports.
            socket.setSoTimeout(RESPONSE_TIMEOUT_MS);
            var out = new DataOutputStream(new BufferedOutputStream(socket.getOutputStream()));
            var in = new DataInputStream(socket.getInputStream());
            out.writeLong(PREAMBLE);
            write(out, new byte[0]);
            write(out, hello());
            // The second copy refers to the handles that the first one has opened.
            for (int i = 0; i < 2; i++) {
                write(out, frame);
                readResponses(in, out, responses);
            }
        } catch (SocketTimeoutException e) {
            throw new FuzzFailureException("the leader neither responds nor disconnects", e);
        } catch (InvalidProtocolBufferException e) {
            throw new FuzzFailureException("cannot parse the leader's frame", e);
        } catch (IOException _) {
            responses.add("closed");
        }
        topic.checkRunning();
        return responses.toString();
    }

    private byte[] hello() {
        var hello =
                Hello.newBuilder()
                        .setClusterId(topic.clusterId())
                        .setLeaderId(ReplicatedTopic.LEADER)
                        .setNodeId(ReplicatedTopic.FOLLOWER)
                        .setNodeEpoch(topic.followerEpoch());
        return FollowerFrame.newBuilder().setHello(hello).build().toByteArray();
    }

    private byte[] withTopicId(byte[] input) {
        try {
            var frame = FollowerFrame.parseFrom(input).toBuilder();
            frame.getOpensBuilderList().stream()
                    .filter(open -> open.getTopicId().equals(TOPIC))
                    .forEach(open -> open.setTopicId(LeaderStream.idOf(topic.id())));
            return frame.build().toByteArray();
        } catch (InvalidProtocolBufferException _) {
            return input;
        }
    }

    private static void write(DataOutputStream out, byte[] frame) throws IOException {
        out.writeInt(frame.length);
        out.write(frame);
    }

    /// Opens an unknown topic, which the leader rejects at once, and reads up to that response.
    private static void readResponses(
            DataInputStream in, DataOutputStream out, Set<String> responses) throws IOException {
        var end = FollowerFrame.newBuilder().addOpens(Open.newBuilder().setHandle(END_HANDLE));
        write(out, end.build().toByteArray());
        out.flush();
        while (true) {
            var frame = new byte[in.readInt()];
            in.readFully(frame);
            for (var update : LeaderFrame.parseFrom(frame).getHeader().getUpdatesList()) {
                if (update.getHandle() == END_HANDLE) {
                    return;
                }
                responses.add(describe(update));
            }
        }
    }

    private static String describe(Update update) {
        if (update.hasRejected()) {
            return "error " + update.getRejected().getError();
        }
        return update.getResultCase() + (update.getRecordsBytes() > 0 ? " with records" : "");
    }

    @Override
    public void close() {
        topic.close();
    }
}

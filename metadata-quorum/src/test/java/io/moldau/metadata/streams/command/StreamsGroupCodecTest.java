package io.moldau.metadata.streams.command;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.moldau.metadata.GroupImage;
import io.moldau.metadata.MetadataCommand;
import io.moldau.metadata.MetadataCommand.ChangeStreamsGroup;
import io.moldau.metadata.MetadataCommand.DeleteGroup;
import io.moldau.metadata.MetadataCommand.SaveGroup;
import io.moldau.metadata.codec.CommandCodec;
import io.moldau.metadata.codec.SnapshotCodec;
import io.moldau.metadata.decision.FeatureDecisions;
import io.moldau.metadata.machine.MetadataState;
import io.moldau.metadata.streams.MemberMetadata;
import io.moldau.metadata.streams.MemberTasks;
import io.moldau.metadata.streams.StreamsGroupChange;
import io.moldau.metadata.streams.StreamsGroupHeader;
import io.moldau.metadata.streams.StreamsMemberImage;
import io.moldau.metadata.streams.TaskId;
import io.moldau.metadata.streams.Topology;
import io.moldau.metadata.streams.Topology.InternalTopic;
import io.moldau.metadata.streams.Topology.Subtopology;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

class StreamsGroupCodecTest {
    private static final TaskId FIRST = new TaskId("0", 1);
    private static final TaskId SECOND = new TaskId("10", 0);
    private static final StreamsGroupHeader HEADER = new StreamsGroupHeader(5, 4, 1_000, -7, "m");
    private static final Topology TOPOLOGY =
            new Topology(
                    2,
                    List.of(
                            new Subtopology(
                                    "0",
                                    List.of("in"),
                                    List.of(
                                            new InternalTopic(
                                                    "keyed", 3, (short) -1, Map.of("a", "b"))),
                                    List.of("out"),
                                    List.of(new InternalTopic("log", 0, (short) 3, Map.of())),
                                    List.of(List.of("in", "keyed")))));
    private static final StreamsMemberImage MEMBER =
            new StreamsMemberImage(
                    "m",
                    new MemberMetadata(
                            "i",
                            "r",
                            "c",
                            "/h",
                            9,
                            2,
                            "p",
                            new MemberMetadata.Endpoint("host", 65_535),
                            Map.of("zone", "a"),
                            true),
                    -2,
                    3,
                    new MemberTasks(Set.of(SECOND), Set.of(FIRST), Set.of()),
                    new MemberTasks(Set.of(FIRST), Set.of(), Set.of()),
                    Map.of(FIRST, 2, SECOND, 3),
                    new MemberTasks(Set.of(), Set.of(), Set.of(SECOND)),
                    new MemberTasks(Set.of(SECOND), Set.of(), Set.of()));
    private static final ChangeStreamsGroup CREATE =
            command(
                    new StreamsGroupChange(
                            "g",
                            HEADER,
                            TOPOLOGY,
                            ByteString.copyFromUtf8("d"),
                            List.of(MEMBER),
                            List.of(),
                            true));
    private static final ChangeStreamsGroup REMOVE =
            command(
                    new StreamsGroupChange(
                            "g", HEADER, null, null, List.of(), List.of("m"), false));

    private final MetadataState state = new MetadataState();

    private static ChangeStreamsGroup command(StreamsGroupChange change) {
        return new ChangeStreamsGroup(change, MetadataCommand.ANY_COORDINATOR);
    }

    @Test
    void commandsSurviveEncoding() {
        assertThat(CommandCodec.decode(CommandCodec.encode(CREATE))).isEqualTo(CREATE);
        assertThat(CommandCodec.decode(CommandCodec.encode(REMOVE))).isEqualTo(REMOVE);
    }

    @Test
    void groupSurvivesASnapshot() throws IOException {
        state.apply(CREATE);
        var out = new ByteArrayOutputStream();
        SnapshotCodec.write(state, out);
        var restored = new MetadataState();

        SnapshotCodec.read(restored, new ByteArrayInputStream(out.toByteArray()));

        assertThat(restored.image().streamsGroup("g").asChange()).isEqualTo(CREATE.change());
    }

    @Test
    void changeKeepsTheTopologyAndDescriptionThatItOmits() {
        state.apply(CREATE);

        state.apply(REMOVE);

        var group = state.image().streamsGroup("g");
        assertThat(group.members()).isEmpty();
        assertThat(group.topology()).isEqualTo(TOPOLOGY);
        assertThat(group.description().toStringUtf8()).isEqualTo("d");
    }

    @Test
    void groupIdHasOneTypeAtATime() {
        var classic =
                new SaveGroup(
                        new GroupImage("g", 1, "consumer", null, null, 0, List.of()),
                        MetadataCommand.ANY_COORDINATOR);
        state.apply(classic);
        state.apply(CREATE);
        assertThat(state.image().group("g")).isNull();
        state.apply(classic);
        assertThat(state.image().streamsGroup("g")).isNull();
        state.apply(CREATE);
        state.apply(new DeleteGroup("g", MetadataCommand.ANY_COORDINATOR));
        assertThat(state.image().groupCount()).isZero();
    }

    @Test
    void commandIsNotWrittenBeforeItsFeatureLevel() {
        assertThat(FeatureDecisions.checkSupported(CREATE, state.image()).error())
                .isEqualTo(Errors.UNSUPPORTED_VERSION);
    }
}

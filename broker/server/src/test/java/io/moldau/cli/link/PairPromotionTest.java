package io.moldau.cli.link;

import static io.moldau.cli.link.LinkNode.eventually;
import static io.moldau.cli.link.LinkNode.send;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.metadata.MetadataCommand.ChangeLink;
import io.moldau.metadata.MetadataCommand.InitProducerId;
import io.moldau.metadata.Outcome;
import io.moldau.metadata.Role;
import io.moldau.metadata.machine.MetadataMachine;
import io.moldau.proto.link.Cut;
import io.moldau.proto.link.CutPart;
import io.moldau.proto.link.LinkChange;
import io.moldau.proto.link.PairRole;
import io.moldau.proto.link.PartitionCut;
import io.moldau.proto.link.ProducerMark;
import io.moldau.proto.link.StoreCut;
import io.moldau.testing.Tier;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PairPromotionTest {
    private static final int LARGE_RECORDS = 100;

    private LinkNode primary;
    private LinkNode standby;

    @BeforeEach
    void start(@TempDir Path directory) throws Exception {
        primary = new LinkNode(directory.resolve("primary"));
        standby = new LinkNode(directory.resolve("standby"));
        primary.createTopic("orders", Map.of());
        primary.createTopic("invoices", Map.of());
    }

    @AfterEach
    void stop() {
        standby.close();
        primary.close();
    }

    private static KafkaProducer<String, String> begin(LinkNode node, String transactionalId) {
        var producer = node.producer(Map.of("transactional.id", transactionalId, "linger.ms", "0"));
        producer.initTransactions();
        producer.beginTransaction();
        return producer;
    }

    private static void transact(LinkNode node, String order, int invoices, long offset)
            throws Exception {
        try (var producer = begin(node, "app");
                var consumer = node.consumer(Map.of("group.id", "billing"))) {
            send(producer, "orders", order);
            for (int i = 0; i < invoices; i++) {
                send(producer, "invoices", invoices == 1 ? order : "x".repeat(20_000));
            }
            producer.sendOffsetsToTransaction(
                    Map.of(new TopicPartition("orders", 0), new OffsetAndMetadata(offset)),
                    consumer.groupMetadata());
            producer.commitTransaction();
        }
    }

    /// Leaves the commit marker of a transaction in `orders`, while `invoices` lacks its records.
    private void copyPartOfATransaction(LinkNode from, LinkNode to) throws Exception {
        to.run("link resume dr --throttle 20000");
        transact(from, "partial", LARGE_RECORDS, 2);
        to.awaitRecords("orders", "0=whole", "2=partial");
        assertThat(to.read("invoices")).containsExactly("0=whole");
    }

    @Test
    void transactionThatIsCopiedInPartIsAbsentWithItsOffsets() throws Exception {
        transact(primary, "whole", 1, 1);
        standby.standByFor(primary);
        copyPartOfATransaction(primary, standby);

        var output = standby.run("link promote dr --force");

        assertThat(standby.read("orders")).containsExactly("0=whole");
        assertThat(standby.read("invoices")).containsExactly("0=whole");
        assertThat(standby.committed("billing", "orders").offset()).isEqualTo(1);
        assertThat(output)
                .contains(
                        "This cluster is now the primary",
                        "Saved 1 record",
                        "The former primary has stopped its writes",
                        "moldau link failback dr -b " + primary.address());
        assertThat(standby.run("link promote dr --force")).isEqualTo(output);
        assertThat(standby.run("link promote dr --force --format json"))
                .containsPattern("\"wholeTransactions\": ?true");
        assertThat(standby.run("strays export orders")).contains("partial");
        assertThat(renewEpochOfTheFormerProducer())
                .isInstanceOfSatisfying(
                        Outcome.Rejected.class,
                        rejected -> assertThat(rejected.error()).isEqualTo(Errors.PRODUCER_FENCED));
        transact(standby, "next", 1, 3);
        assertThat(standby.read("invoices")).hasSize(2).last().asString().endsWith("=next");
    }

    private Outcome renewEpochOfTheFormerProducer() {
        var former = primary.image().transactions().get("app").producer();
        return MetadataMachine.decide(new InitProducerId("app", 60_000, former, 0), standby.image())
                .outcome();
    }

    @Test
    @Tag(Tier.FULL)
    void acceptedTransactionsStayInPartAsWithAPlainLink() throws Exception {
        transact(primary, "whole", 1, 1);
        standby.standByFor(primary);
        copyPartOfATransaction(primary, standby);

        var output = standby.run("link promote dr --force --accept transactions");

        assertThat(output).contains("may be committed in only some partitions");
        assertThat(standby.read("orders")).containsExactly("0=whole", "2=partial");
        assertThat(standby.read("invoices")).containsExactly("0=whole");
    }

    @Test
    @Tag(Tier.FULL)
    void switchoverIsTheCutOfTheFormerPrimary() throws Exception {
        transact(primary, "whole", 1, 1);
        standby.standByFor(primary);
        standby.run("link switchover dr");
        primary.run("link pause dr");
        transact(standby, "partial", LARGE_RECORDS, 2);
        primary.run("link resume dr --throttle 20000");
        primary.awaitRecords("orders", "0=whole", "2=partial");

        primary.run("link promote dr --force");

        assertThat(primary.read("orders")).containsExactly("0=whole");
        assertThat(primary.read("invoices")).containsExactly("0=whole");
        assertThat(primary.committed("billing", "orders").offset()).isEqualTo(1);
    }

    @Test
    @Tag(Tier.FULL)
    void standbyWithoutACompleteCopyIsPromotedOnlyIfThatIsAccepted() throws Exception {
        transact(primary, "whole", LARGE_RECORDS, 1);
        standby.run("link create dr --standby --throttle 20000 --from " + primary.address());

        assertThat(standby.failure("link promote dr --force")).contains("--accept transactions");

        standby.awaitRole(PairRole.STANDBY);
        assertThat(standby.run("link promote dr --force --accept transactions"))
                .contains("There was no complete copy");
    }

    @Test
    @Tag(Tier.FULL)
    void fencedPrimaryKeepsItsRecordsAndLosesItsTransactionalIds() throws Exception {
        standby.standByFor(primary);
        standby.run("link pause dr");
        transact(primary, "own", 1, 1);
        standby.run("link promote dr --force");
        primary.awaitRole(PairRole.FENCED);

        assertThat(primary.run("link promote dr --force")).contains("its own records");

        assertThat(primary.read("orders")).containsExactly("0=own");
        assertThat(primary.committed("billing", "orders").offset()).isEqualTo(1);
        assertThat(primary.image().transactions().all()).isEmpty();
    }

    /// A primary writes the markers in this order only if a snapshot falls between two decisions
    /// that it applies together, so the test stores such a cut itself.
    @Test
    @Tag(Tier.FULL)
    void markerOfTheCutIsWrittenAgainIfItFollowsALaterOne() throws Exception {
        standby.standByFor(primary);
        var early = begin(primary, "early");
        var late = begin(primary, "late");
        send(early, "orders", "early");
        send(late, "orders", "late");
        late.commitTransaction();
        eventually().until(() -> primary.image().transactions().decided().isEmpty());
        early.commitTransaction();
        early.close(Duration.ZERO);
        late.close(Duration.ZERO);
        standby.awaitRecords("orders", "0=early", "1=late");
        standby.run("link pause dr");
        eventually().until(() -> storeCutWith("early") instanceof Outcome.Accepted);

        standby.run("link promote dr --force");

        assertThat(standby.read("orders")).containsExactly("0=early");
        assertThat(standby.run("strays export orders")).contains("late").doesNotContain("early");
    }

    private Outcome storeCutWith(String transactionalId) {
        var producer = primary.image().transactions().get(transactionalId);
        var part =
                CutPart.newBuilder()
                        .addProducers(
                                ProducerMark.newBuilder()
                                        .setProducerId(producer.producer().producerId())
                                        .setEpoch(producer.producer().epoch())
                                        .setTimeMs(producer.changedAtMs()));
        part.addPartitionsBuilder()
                .setTopicId(standby.image().topic("orders").id().toString())
                .putCuts(0, PartitionCut.getDefaultInstance());
        var link = standby.image().links().pairLink();
        var store =
                StoreCut.newBuilder()
                        .setPreviousId(link.getCut().getId())
                        .setPart(part)
                        .setCut(Cut.newBuilder().setTimeMs(link.getCut().getTimeMs()));
        var quorum = standby.quorum();
        return quorum.submit(
                        Role.LinkController.of(quorum.term(), link),
                        new ChangeLink(
                                LinkChange.newBuilder().setLink("dr").setStoreCut(store).build()))
                .join();
    }

    @Test
    @Tag(Tier.FULL)
    void shareGroupContinuesAfterItsFinishedRecords() throws Exception {
        primary.run("configs set group workers share.auto.offset.reset=earliest");
        primary.produce("orders", "done");
        primary.run("consume orders --share workers -c 1");
        primary.produce("orders", "open");
        standby.standByFor(primary);

        standby.run("link promote dr --force");

        assertThat(standby.run("consume orders --share workers -e").lines())
                .containsExactly("open");
    }
}

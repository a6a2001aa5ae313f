package io.moldau.broker.link;

import static io.moldau.broker.link.common.LinkFixture.progress;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.broker.link.common.LinkException;
import io.moldau.broker.link.common.LinkFixture;
import io.moldau.broker.link.report.Comparisons;
import io.moldau.metadata.link.Links;
import io.moldau.proto.link.Cutover;
import io.moldau.proto.link.LinkedTopic;
import io.moldau.proto.link.LinkedTopic.State;
import io.moldau.proto.link.PromoteRequest;
import io.moldau.proto.link.ReverseRequest;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CutoverOperationsTest {
    @AutoClose private final LinkFixture cluster = new LinkFixture();
    private final CutoverOperations operations = new CutoverOperations(cluster.link);

    @BeforeEach
    void copyTopics() {
        cluster.copy("orders");
        cluster.copy("orders-eu");
    }

    private Cutover cutover() {
        return cluster.link.link().getCutover();
    }

    private static PromoteRequest.Builder withoutFence() {
        return PromoteRequest.newBuilder().setLeaveSourceOpen(true);
    }

    @Test
    void aRequestWithoutOptionsBeginsNothingIfTheSourceCannotBeFenced() {
        assertThatThrownBy(() -> operations.promote(PromoteRequest.getDefaultInstance()))
                .hasMessageContaining("nothing was promoted");
        assertThat(cluster.link.link().getCutoverId()).isZero();
    }

    @Test
    void promotionOnlyBeginsACutoverOfTheTopicsThatMatchAsAWhole() throws LinkException {
        var response =
                operations.promote(withoutFence().setTopics("orders").setTimeoutMs(5_000).build());

        assertThat(response.getCutoverId()).isEqualTo(1);
        assertThat(cutover().getTopicsList()).containsExactly("orders");
        assertThat(cutover().getDeadlineMs()).isEqualTo(cluster.clock.wallMs() + 5_000);
        assertThat(cluster.topic("orders").getState()).isEqualTo(State.COPYING);
    }

    @Test
    void promotionOfAllTopicsIncludesThoseThatAreCopiedLater() throws LinkException {
        operations.promote(withoutFence().build());
        cluster.copy("payments");

        assertThat(Links.isInCutover(cluster.link.link(), cluster.topic("payments"))).isTrue();
    }

    @Test
    void limitsTheTimeoutToOneDay() throws LinkException {
        operations.promote(withoutFence().setTimeoutMs(Long.MAX_VALUE).build());

        assertThat(cutover().getDeadlineMs()).isEqualTo(cluster.clock.wallMs() + 86_400_000);
    }

    @ParameterizedTest
    @CsvSource({"payments, No topic of the link", "(, --topics is not a valid regular expression"})
    void rejectsAnExpressionThatSelectsNothing(String topics, String message) {
        assertThatThrownBy(() ->
                        operations.promote(PromoteRequest.newBuilder().setTopics(topics).build()))
                .hasMessageStartingWith(message);
    }

    @Test
    void rejectsThePromotionOfAFailedTopic() {
        cluster.controller().fail(cluster.topic("orders-eu"), "the logs have diverged");

        assertThatThrownBy(() -> operations.promote(PromoteRequest.getDefaultInstance()))
                .hasMessageStartingWith("These topics have failed: orders-eu.");
        assertThat(cluster.link.link().hasCutover()).isFalse();
    }

    @Test
    void rejectsASecondPromotionOfAllTopics() {
        cluster.promoteAll();

        assertThatThrownBy(() -> operations.promote(PromoteRequest.getDefaultInstance()))
                .hasMessage("All topics of the link are promoted already.");
    }

    @Test
    void forcedPromotionSaysWhatMayBeLost() throws LinkException {
        cluster.report("orders", progress(7, 10));

        var response = operations.promote(PromoteRequest.newBuilder().setForce(true).build());

        assertThat(cluster.link.topics())
                .extracting(LinkedTopic::getState)
                .containsOnly(State.PROMOTED);
        assertThat(response.getNoticesList())
                .contains(
                        "At the last report, 3 records were not copied: orders (3).",
                        "It is unknown how much is missing in orders-eu.");
        assertThat(Comparisons.failures(cluster.link.link().getComparison())).isNotEmpty();
    }

    @Test
    void reversesOnlyPromotedTopics() throws LinkException {
        operations.promote(PromoteRequest.newBuilder().setTopics("orders").setForce(true).build());

        operations.reverse(ReverseRequest.getDefaultInstance());

        assertThat(cluster.link.topics())
                .extracting(LinkedTopic::getState)
                .containsExactly(State.REVERSING, State.COPYING);
    }

    @Test
    void finishesOnlyAReversalThatHasBegun() {
        cluster.promoteAll();

        assertThatThrownBy(() ->
                        operations.reverse(ReverseRequest.newBuilder().setFinish(true).build()))
                .hasMessageContaining("run 'moldau link reverse old' first");
    }
}

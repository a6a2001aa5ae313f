package io.moldau.cli.admin;

import io.moldau.broker.admin.model.LagModel.LagExplanation;
import io.moldau.broker.admin.model.LagModel.LagSample;
import io.moldau.broker.admin.model.LagModel.PartitionLag;
import io.moldau.broker.text.ControlCharacters;
import io.moldau.broker.text.SuggestedCommands;
import io.moldau.cli.common.CliException;
import io.moldau.cli.common.CliSession;
import io.moldau.cli.endpoint.Diagnostics;
import io.moldau.cli.text.Table;
import io.moldau.cli.text.Words;
import io.moldau.env.UnitFormat;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// Prints why a group lags.
@NullMarked
record LagReport(LagExplanation lag) {
    private static final int PARTITIONS_SHOWN = 20;
    private static final int SAMPLES_SHOWN = 10;

    /// Returns empty if the cluster has no admin API for this user, as when it runs Kafka.
    static Optional<LagReport> find(Diagnostics diagnostics, String group) throws Exception {
        try {
            return Optional.of(new LagReport(diagnostics.lag(group)));
        } catch (CliException | ExecutionException _) {
            return Optional.empty();
        }
    }

    /// Returns the assigned partitions without an offset, whose lag only their leaders know.
    Map<TopicPartition, PartitionLag> uncommitted() {
        return lag.partitions().stream()
                .filter(each -> each.offset() == null)
                .collect(
                        Collectors.toMap(
                                each -> new TopicPartition(each.topic(), each.partition()),
                                each -> each));
    }

    /// Prints the first problem, if there is one.
    void printProblem(CliSession session) {
        var verdict = lag.findings().getFirst();
        if (verdict.problem()) {
            session.out()
                    .println(
                            session.red(verdict.title() + ".")
                                    + " Run 'moldau groups explain %s'."
                                            .formatted(
                                                    SuggestedCommands.operand(
                                                            lag.group(), "GROUP")));
        }
    }

    void printFindings(CliSession session) {
        var out = session.out();
        for (var finding : lag.findings()) {
            out.println(
                    session.bold(
                            finding.problem() ? session.red(finding.title()) : finding.title()));
            out.println("  " + ControlCharacters.replace(finding.message()));
            if (!finding.advice().isEmpty()) {
                out.println("  " + ControlCharacters.replace(finding.advice()));
            }
            out.println();
        }
    }

    void printFigures(CliSession session) {
        var out = session.out();
        var samples = selectSamples();
        if (samples.size() > 1) {
            out.println(session.bold("Offset lag over time"));
            long largest =
                    Math.max(1, samples.stream().mapToLong(LagSample::records).max().orElse(0));
            for (var sample : samples) {
                var age = UnitFormat.duration((lag.nowMs() - sample.atMs()) / 1000 * 1000);
                var bar = "#".repeat((int) Math.ceil(30.0 * sample.records() / largest));
                out.println(
                        String.format(
                                        Locale.ROOT,
                                        "  %8s ago  %,13d  %s%s",
                                        age,
                                        sample.records(),
                                        bar,
                                        sample.complete() ? "" : " (some partitions)")
                                .stripTrailing());
            }
            out.println();
        }
        if (!lag.partitions().isEmpty()) {
            out.print(partitions().asText(session::bold));
            if (lag.partitionCount() > PARTITIONS_SHOWN) {
                out.println(
                        "and %s with less lag"
                                .formatted(
                                        Words.count(
                                                lag.partitionCount() - PARTITIONS_SHOWN,
                                                "partition")));
            }
            out.println();
        }
    }

    /// Returns evenly spaced samples that end with the latest.
    private List<LagSample> selectSamples() {
        var all = lag.samples();
        int step = Math.max(1, Math.ceilDiv(all.size(), SAMPLES_SHOWN));
        return IntStream.iterate(all.size() - 1, index -> index >= 0, index -> index - step)
                .mapToObj(all::get)
                .toList()
                .reversed();
    }

    private Table partitions() {
        return Table.of(lag.partitions().stream().limit(PARTITIONS_SHOWN).toList())
                .column("topic", PartitionLag::topic)
                .column("partition", PartitionLag::partition)
                .column("lag", PartitionLag::lagRecords)
                .column("lagSeconds", each -> rounded(each.lagSeconds()))
                .column("written/s", each -> rounded(each.writtenPerSecond()))
                .column("read/s", each -> rounded(each.readPerSecond()))
                .column("client", PartitionLag::clientId)
                .column("host", PartitionLag::host)
                .column("cause", PartitionLag::cause)
                .build();
    }

    private static @Nullable BigDecimal rounded(@Nullable Double value) {
        return value == null
                ? null
                : BigDecimal.valueOf(value)
                        .setScale(value > 0 && value < 10 ? 1 : 0, RoundingMode.HALF_UP);
    }
}

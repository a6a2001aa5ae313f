package io.moldau.broker.admin.operation;

import io.moldau.broker.text.ShellWords;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.NullMarked;

/// The command lines that deal with a record at which a group is stuck.
@NullMarked
public final class SkipCommands {
    private SkipCommands() {}

    /// Returns the command that skips the offsets from `first` to `last`.
    public static String skip(String group, TopicPartition partition, long first, long last) {
        return line(
                "groups skip",
                group,
                "--topic=%s:%s --offset %s --execute"
                        .formatted(
                                partition.topic(),
                                partition.partition(),
                                first == last ? Long.toString(first) : first + "-" + last)
                        .replaceFirst("^--topic=(?!-)", "--topic "));
    }

    /// Returns the command that writes those records to a file, which `produce` can read.
    ///
    /// @param withUncommitted whether to include the records of open and aborted transactions
    public static String save(
            TopicPartition partition, long first, long last, boolean withUncommitted) {
        var isolation = withUncommitted ? " -X isolation.level=read_uncommitted" : "";
        return line(
                        "consume",
                        partition.topic(),
                        "-p %s%s -o %s --until %s --format json"
                                .formatted(partition.partition(), isolation, first, last + 1))
                + " > ./%s-%s.jsonl".formatted(partition, first);
    }

    private static String line(String command, String operand, String options) {
        var word = ShellWords.quote(operand);
        return operand.startsWith("-")
                ? "moldau %s %s -- %s".formatted(command, options, word)
                : "moldau %s %s %s".formatted(command, word, options);
    }
}

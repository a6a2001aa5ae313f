package io.moldau.cli.records;

import io.moldau.broker.records.registry.RegistrySnapshot;
import io.moldau.broker.records.registry.SchemaLookupException;
import io.moldau.broker.validation.rule.InvalidRecord;
import io.moldau.broker.validation.rule.ValidationRule;
import io.moldau.cli.common.ByteClients;
import io.moldau.cli.common.CliErrors;
import io.moldau.cli.common.CliException;
import io.moldau.cli.common.ClientOptions;
import io.moldau.cli.common.ExitStatus;
import io.moldau.cli.common.FormattedCommand;
import io.moldau.cli.common.Lookups;
import io.moldau.cli.common.OffsetArguments;
import io.moldau.cli.common.ProgressLine;
import io.moldau.cli.endpoint.ListenerRegistry;
import io.moldau.cli.text.Table;
import io.moldau.cli.text.Words;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "validate",
        description =
                "List the stored records of a topic that its schema validation would reject. Exits with 1 if there are any, and with 11 if only some could be checked.")
@NullMarked
public final class ValidateCommand extends FormattedCommand {
    private static final Duration POLL_TIMEOUT = Duration.ofMillis(500);

    /// Outlasts the failover of a leader.
    private static final Duration STALL_TIMEOUT = Duration.ofSeconds(30);

    private record Finding(int partition, long offset, InvalidRecord invalid) {}

    @Mixin private ClientOptions client = new ClientOptions();

    @Parameters(paramLabel = "TOPIC", description = "topic to check")
    private String topic = "";

    @Option(
            names = {"-c", "--config"},
            paramLabel = "NAME=VALUE",
            description = "check as if the topic had this validation setting; repeatable")
    private Map<String, String> overrides = new LinkedHashMap<>();

    @Option(
            names = {"-o", "--offset"},
            paramLabel = "POSITION",
            description = "where to start, as for consume (default: beginning)")
    private String start = "beginning";

    @Option(
            names = "--limit",
            paramLabel = "N",
            description = "list at most this many records, and count the others (default: 1000)")
    private int limit = 1_000;

    private final List<Finding> findings = new ArrayList<>();
    private long checked;
    private long invalid;

    /// By partition, the first offset that has not been checked.
    private final Map<Integer, Long> positions = new HashMap<>();

    /// Why records were not checked, by partition.
    private final Map<Integer, String> unchecked = new TreeMap<>();

    @Override
    protected int run() throws Exception {
        overrides.forEach(ValidateCommand::requireValid);
        var properties =
                client.properties(
                        Map.of(
                                "auto.offset.reset",
                                "earliest",
                                "allow.auto.create.topics",
                                "false"));
        // A leader validates aborted records too, and an open transaction would hide later ones.
        properties.put("isolation.level", "read_uncommitted");
        properties.put("enable.auto.commit", "false");
        properties.remove("group.id");
        var settings = topicSettings();
        ValidationRule rule;
        try (var transport = new ListenerRegistry(properties);
                var consumer = ByteClients.consumer(properties)) {
            var partitions =
                    new ConsumedPartitions(
                            consumer,
                            consumer,
                            consumer.partitionsFor(topic),
                            ReadEnd.CURRENT,
                            session());
            partitions.assign(OffsetArguments.parse(start, this::printNotice));
            // After the end offsets, so that it has the schemas of all records before them.
            var registry = new RegistrySnapshot(transport);
            rule = ruleOf(settings, registry);
            scan(consumer, partitions, new TopicValidator(rule, registry));
        }
        report(rule);
        return invalid > 0
                ? ExitStatus.FAILURE
                : unchecked.isEmpty() ? ExitStatus.OK : ExitStatus.UNCHECKED;
    }

    /// The rule would take a misspelled value for the default.
    private static void requireValid(String name, String value) {
        var values =
                switch (name) {
                    case ValidationRule.KEY_VALIDATION,
                            ValidationRule.VALUE_VALIDATION,
                            ValidationRule.PAYLOAD ->
                            List.of("true", "false");
                    case ValidationRule.KEY_STRATEGY, ValidationRule.VALUE_STRATEGY ->
                            List.of(
                                    ValidationRule.TOPIC_NAME_STRATEGY,
                                    ValidationRule.RECORD_NAME_STRATEGY,
                                    ValidationRule.TOPIC_RECORD_NAME_STRATEGY);
                    default -> List.of(value);
                };
        if (!ValidationRule.isSetting(name)) {
            throw CliException.usage("%s is not a setting of schema validation.".formatted(name));
        }
        if (!values.contains(value)) {
            throw CliException.usage(
                    "%s must be one of: %s.".formatted(name, String.join(", ", values)));
        }
    }

    private Map<String, String> topicSettings() throws Exception {
        try (var admin = client.admin()) {
            var _ = Lookups.existingTopic(admin, topic);
            var config =
                    Lookups.find(
                                    Lookups.config(admin, ConfigResource.Type.TOPIC, topic),
                                    TopicAuthorizationException.class)
                            .orElseThrow(() ->
                                    CliException.failure(
                                            "Cannot read the validation settings: you are not authorized for DescribeConfigs on topic %s."
                                                    .formatted(topic)));
            var settings = new HashMap<String, String>();
            config.entries().stream()
                    .filter(entry -> entry.value() != null)
                    .forEach(entry -> settings.put(entry.name(), entry.value()));
            settings.putAll(overrides);
            return settings;
        }
    }

    /// A topic without validation is checked as if it validated its values, and its keys if they
    /// have a subject.
    private ValidationRule ruleOf(Map<String, String> settings, RegistrySnapshot registry) {
        var enabled = ValidationRule.of(topic, settings);
        if (enabled != null) {
            return enabled;
        }
        var keySubject = ValidationRule.of(topic, settings, true, true).qualified(topic + "-key");
        boolean keys =
                !overrides.containsKey(ValidationRule.KEY_VALIDATION)
                        && registry.hasSubject(keySubject);
        boolean values = !overrides.containsKey(ValidationRule.VALUE_VALIDATION);
        if (!keys && !values) {
            throw CliException.usage(
                    "These settings validate nothing. Add -c %s=true."
                            .formatted(ValidationRule.KEY_VALIDATION));
        }
        return ValidationRule.of(topic, settings, keys, values);
    }

    private void scan(
            Consumer<byte[], byte[]> consumer,
            ConsumedPartitions partitions,
            TopicValidator validator) {
        partitions
                .withoutLeader()
                .forEach(each -> unchecked.put(each.partition(), "It has no leader."));
        consumer.assignment()
                .forEach(each -> positions.put(each.partition(), consumer.position(each)));
        var progress = new ProgressLine(session());
        long total = partitions.remainingOffsets();
        long movedNanos = System.nanoTime();
        var reason = "Its leader has sent nothing for %s s.".formatted(STALL_TIMEOUT.toSeconds());
        try {
            for (long left = total;
                    left > 0 && System.nanoTime() - movedNanos < STALL_TIMEOUT.toNanos(); ) {
                partitions.checkLeaders();
                for (var record : consumer.poll(POLL_TIMEOUT)) {
                    if (partitions.isBeforeEnd(record)) {
                        check(record, validator);
                    }
                }
                consumer.assignment()
                        .forEach(each -> positions.put(each.partition(), consumer.position(each)));
                long before = left;
                left = partitions.remainingOffsets();
                movedNanos = left < before ? System.nanoTime() : movedNanos;
                progress.show(
                        "%s %s checked, %s invalid"
                                .formatted(
                                        ProgressLine.bar(total - left, total), checked, invalid));
            }
        } catch (SchemaLookupException | KafkaException failure) {
            reason = String.valueOf(CliErrors.toCliException(failure).getMessage());
        }
        progress.clear();
        for (var each : consumer.assignment()) {
            long position = positions.getOrDefault(each.partition(), 0L);
            if (position < partitions.endOf(each)) {
                unchecked.put(
                        each.partition(),
                        "The check stopped at offset %s. %s".formatted(position, reason));
            }
        }
    }

    private void check(ConsumerRecord<byte[], byte[]> record, TopicValidator validator) {
        var result = validator.check(record.key(), record.value(), record.headers());
        positions.put(record.partition(), record.offset() + 1);
        checked++;
        if (result != null && invalid++ < limit) {
            findings.add(new Finding(record.partition(), record.offset(), result));
        }
    }

    private void report(ValidationRule rule) {
        findings.sort(
                Comparator.comparingInt(Finding::partition).thenComparingLong(Finding::offset));
        var table =
                Table.of(findings)
                        .column("partition", Finding::partition)
                        .column("offset", Finding::offset)
                        .column("part", each -> each.invalid().part())
                        .column(
                                "field",
                                each ->
                                        each.invalid().field().isEmpty()
                                                ? null
                                                : each.invalid().field())
                        .column("cause", each -> each.invalid().cause().label())
                        .column("message", each -> each.invalid().message())
                        .build();
        var parts =
                rule.key() == null
                        ? List.of("value")
                        : rule.value() == null ? List.of("key") : List.of("key", "value");
        if (asJson()) {
            var result = new LinkedHashMap<String, Object>();
            result.put("topic", topic);
            result.put("parts", parts);
            result.put("checked", checked);
            result.put("invalid", invalid);
            result.put("records", table.asObjects());
            result.put(
                    "unchecked",
                    Table.of(List.copyOf(unchecked.entrySet()))
                            .column("partition", Map.Entry::getKey)
                            .column("reason", Map.Entry::getValue)
                            .asObjects());
            printJson(result);
            return;
        }
        if (!table.isEmpty()) {
            print(table, "");
        }
        printNotice(
                "Checked the %ss of %s: %s would be rejected.%s"
                        .formatted(
                                String.join("s and ", parts),
                                Words.count(checked, "record"),
                                invalid == 0 ? "none" : invalid,
                                invalid > findings.size()
                                        ? " To list more than %s, raise --limit."
                                                .formatted(findings.size())
                                        : ""));
        unchecked.forEach((partition, reason) ->
                printNotice(
                        "moldau: Partition %s was not checked completely. %s"
                                .formatted(partition, reason)));
    }
}

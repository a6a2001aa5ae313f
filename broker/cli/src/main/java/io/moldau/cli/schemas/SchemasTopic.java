package io.moldau.cli.schemas;

import static io.moldau.broker.records.value.CodecException.quote;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.moldau.broker.records.value.CodecException;
import io.moldau.broker.records.value.JsonValues;
import io.moldau.cli.common.ByteClients;
import io.moldau.cli.common.CliException;
import io.moldau.cli.schemas.RegistryContent.Entry;
import io.moldau.cli.schemas.RegistryContent.Name;
import io.moldau.cli.text.Table;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.UUID;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// Replays the topic in which Confluent's registry and Karapace keep their state.
///
/// One key can be written in several ways, which compaction keeps apart, so keys are compared as
/// JSON.
@NullMarked
final class SchemasTopic {
    private static final Duration POLL_TIMEOUT = Duration.ofMillis(500);
    private static final Duration STALL_TIMEOUT = Duration.ofSeconds(30);

    private final RegistryContent content = new RegistryContent();

    static RegistryContent read(Properties client, String topic) {
        var settings = new HashMap<Object, Object>(client);
        settings.remove("group.id");
        settings.putAll(
                Map.of(
                        "allow.auto.create.topics",
                        "false",
                        "isolation.level",
                        "read_committed",
                        "auto.offset.reset",
                        "none"));
        try (var consumer = ByteClients.consumer(settings)) {
            int partitions = consumer.partitionsFor(topic).size();
            if (partitions != 1) {
                throw CliException.failure(
                        partitions == 0
                                ? "There is no topic %s. Import or link it first.".formatted(topic)
                                : "The topic of a schema registry has one partition, but %s has %s."
                                        .formatted(topic, partitions));
            }
            var partition = new TopicPartition(topic, 0);
            consumer.assign(List.of(partition));
            consumer.seekToBeginning(List.of(partition));
            long end =
                    Objects.requireNonNull(consumer.endOffsets(List.of(partition)).get(partition));
            var replay = new SchemasTopic();
            for (long lastNanos = System.nanoTime(); consumer.position(partition) < end; ) {
                for (var record : consumer.poll(POLL_TIMEOUT)) {
                    replay.apply(record.offset(), record.key(), record.value());
                    lastNanos = System.nanoTime();
                }
                if (System.nanoTime() - lastNanos > STALL_TIMEOUT.toNanos()) {
                    throw CliException.failure(
                            "%s cannot be read beyond offset %s. Nothing was imported."
                                    .formatted(topic, consumer.position(partition)));
                }
            }
            return replay.content;
        }
    }

    private void apply(long offset, byte @Nullable [] key, byte @Nullable [] value) {
        try {
            apply(parse(key), value == null ? null : parse(value));
        } catch (CodecException | CliException invalid) {
            throw CliException.failure(
                    "The record at offset %s cannot be replayed, so nothing was imported. %s"
                            .formatted(
                                    offset, Table.printable(String.valueOf(invalid.getMessage()))));
        }
    }

    private static Map<?, ?> parse(byte @Nullable [] bytes) {
        if (bytes != null
                && JsonValues.parse(new String(bytes, UTF_8)) instanceof Map<?, ?> fields) {
            return fields;
        }
        throw new CodecException("It is not a record of a schema registry.");
    }

    private void apply(Map<?, ?> key, @Nullable Map<?, ?> value) {
        var subject = key.get("subject") instanceof String text ? text : "";
        switch (String.valueOf(key.get("keytype"))) {
            case "SCHEMA" ->
                    applyVersion(
                            new Name(subject, RegistryClient.number(key.get("version"))), value);
            case "CONFIG" -> content.putConfig(subject, value == null ? Map.of() : value);
            case "MODE" -> content.putMode(subject, value == null ? null : value.get("mode"));
            case "DELETE_SUBJECT" -> {
                int last = value == null ? 0 : RegistryClient.number(value.get("version"));
                List.copyOf(content.versionsOf(subject)).stream()
                        .filter(each -> each.name().version() <= last)
                        .forEach(each -> content.put(each.deleted()));
            }
            case "CLEAR_SUBJECT" ->
                    (RegistryContent.isContext(subject)
                                    ? content.versions().values()
                                    : content.versionsOf(subject))
                            .removeIf(each ->
                                    value != null
                                            && each.isDeleted()
                                            && (subject.equals(RegistryContent.ROOT)
                                                    || each.name().subject().startsWith(subject)));
            case "ASSOC" ->
                    content.associations()
                            .compute(
                                    Association.of(key).name(),
                                    (_, _) -> value == null ? null : Association.of(value));
            case "NOOP", "CONTEXT" -> {} // A context exists once it has a version.
            case String other ->
                    throw new CodecException(
                            "Moldau's schema registry does not support keys of the type %s."
                                    .formatted(quote(other)));
        }
    }

    private void applyVersion(Name name, @Nullable Map<?, ?> value) {
        if (value == null) {
            content.versions().remove(name);
            return;
        }
        String guid = null;
        if (value.get("md5") instanceof String md5 && md5.matches("[A-Za-z0-9+/]{22}==")) {
            var bytes = ByteBuffer.wrap(Base64.getDecoder().decode(md5));
            guid = new UUID(bytes.getLong(), bytes.getLong()).toString();
        }
        content.put(Entry.of(name, value, guid, Boolean.TRUE.equals(value.get("deleted"))));
    }
}

package io.moldau.broker.records;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.admin.model.RecordModel.DataFormat;
import io.moldau.broker.records.codec.Decoded;
import io.moldau.broker.records.filter.RecordSelector;
import io.moldau.broker.records.filter.Verdict;
import io.moldau.broker.records.registry.CachingRegistryClient;
import io.moldau.broker.records.value.CodecException;
import io.moldau.broker.records.value.RecordPart;
import io.moldau.broker.text.Json;
import io.moldau.testing.StandInRegistry;
import java.io.IOException;
import java.math.BigDecimal;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.lifecycle.AfterContainer;
import net.jqwik.api.lifecycle.BeforeContainer;

/// Topics with random Avro and Protobuf schemas, and with up to three types each.
class TypedRecordsPropertyTest {
    private static final int TRIES = 40;
    private static final List<String> OPERATORS = List.of("<", "<=", "==", "!=", ">=", ">");

    private static StandInRegistry server;
    private static CachingRegistryClient registry;
    private static int ids;

    /// @param copy has the same schemas under other ids, in another context
    private record Topic(
            TestTopic topic, TestTopic copy, DataFormat format, int types, List<Row> rows) {
        List<byte[]> values() {
            return rows.stream()
                    .map(row -> TestTopic.framed(row.id(), row.data().payload()))
                    .toList();
        }
    }

    private record Row(int id, int type, RandomType.Data data) {}

    @BeforeContainer
    static void start() throws IOException {
        server = new StandInRegistry(null);
        registry = TestTopic.clientOf(server);
    }

    @AfterContainer
    static void stop() {
        registry.close();
        server.close();
    }

    private static Topic topic(long seed, boolean isAvro) throws Exception {
        var random = new Random(seed);
        var name = "t" + ids;
        List<RandomType> types =
                isAvro
                        ? List.of(
                                new RandomAvroType("Placed", random),
                                new RandomAvroType("Cancelled", random),
                                new RandomAvroType("Paid", random))
                        : RandomProtobufType.ofOneFile(random);
        int count = random.nextInt(1, 4);
        var rows = new ArrayList<Row>();
        for (int type = 0; type < count; type++) {
            if (isAvro || type == 0) {
                ids += 2;
                var label = isAvro ? "AVRO" : "PROTOBUF";
                server.register(
                        ":.a:" + name + "-value", ids, label, types.get(type).schema(), "[]");
                server.register(
                        ":.b:" + name + "copy-value",
                        ids + 1,
                        label,
                        types.get(type).schema(),
                        "[]");
            }
            for (int i = 0; i < 5; i++) {
                rows.add(new Row(ids, type, types.get(type).next()));
            }
        }
        return new Topic(
                new TestTopic(name, registry),
                new TestTopic(name + "copy", registry),
                isAvro ? DataFormat.AVRO : DataFormat.PROTOBUF,
                count,
                rows);
    }

    private static void assertSameOrRefused(
            Callable<List<byte[]>> importing, List<byte[]> expected, String refusal)
            throws Exception {
        try {
            assertThat(importing.call()).containsExactlyElementsOf(expected);
        } catch (CodecException refused) {
            assertThat(refused).hasMessageFindingMatch(refusal);
        }
    }

    @Property(tries = TRIES)
    void uneditedExportsKeepEveryByte(@ForAll long seed, @ForAll boolean isAvro) throws Exception {
        var data = topic(seed, isAvro);
        var topic = data.topic();
        var values = data.values();

        for (var exported : List.of(DataFormat.AUTO, data.format())) {
            var json = topic.exportJson(exported, values);
            assertThat(json).doesNotContain("valueError");
            for (var selected : List.of(DataFormat.AUTO, data.format())) {
                assertThat(topic.importJson(selected, json)).containsExactlyElementsOf(values);
                assertThat(topic.importJson(selected, TestTopic.ofEarlierVersion(json)))
                        .containsExactlyElementsOf(values);
            }
            var csv = topic.exportCsv(exported, values);
            assertThat(topic.importCsv(DataFormat.AUTO, csv)).containsExactlyElementsOf(values);
            assertSameOrRefused(
                    () -> topic.importCsv(data.format(), csv), values, "Omit --value-format");
        }
    }

    @Property(tries = TRIES)
    void anEditChangesOnlyItsField(@ForAll long seed, @ForAll boolean isAvro) throws Exception {
        var data = topic(seed, isAvro);
        var json =
                data.topic()
                        .exportJson(DataFormat.AUTO, data.values())
                        .replace("\"note\":\"before\"", "\"note\":\"after\"");

        assertThat(data.topic().importJson(data.format(), json))
                .containsExactlyElementsOf(
                        data.rows().stream()
                                .map(row -> TestTopic.framed(row.id(), row.data().withOtherNote()))
                                .toList());
    }

    @Property(tries = TRIES)
    void recordsKeepTheirDataAndTypeInAnotherRegistry(@ForAll long seed, @ForAll boolean isAvro)
            throws Exception {
        var data = topic(seed, isAvro);
        var lines = data.topic().exportJson(data.format(), data.values()).lines().toList();

        for (int i = 0; i < lines.size(); i++) {
            var line = lines.get(i);
            var row = data.rows().get(i);
            assertSameOrRefused(
                    () -> data.copy().importJson(data.format(), line),
                    List.of(TestTopic.framed(row.id() + 1, row.data().payload())),
                    "@unknownFields|Fields that the schema lacks");
        }
    }

    @Property(tries = TRIES)
    void printedValuesGiveTheSameBytesOrARefusal(@ForAll long seed, @ForAll boolean isAvro)
            throws Exception {
        var data = topic(seed, isAvro);
        var encoder = data.topic().encoder(data.format(), null);
        var lines =
                data.topic().consume(data.format(), data.values()).stream()
                        .map(record -> ((Decoded.Value) record.decoded(RecordPart.VALUE)).text());

        assertSameOrRefused(
                () -> lines.map(encoder::encodeText).toList(),
                data.values(),
                !isAvro
                        ? "Select one of these message types"
                        : data.types() > 1 ? "has several types" : "^never$");
    }

    @Property(tries = TRIES)
    void filterSelectsWhatTheModelSelects(@ForAll long seed, @ForAll boolean isAvro)
            throws Exception {
        var data = topic(seed, isAvro);
        var random = new Random(seed);
        var records = data.topic().consume(DataFormat.AUTO, data.values());
        var probe = data.rows().get(random.nextInt(data.rows().size()));

        for (var field : new TreeMap<>(probe.data().model()).entrySet()) {
            if (field.getValue() == null) {
                continue;
            }
            var operator = OPERATORS.get(random.nextInt(OPERATORS.size()));
            var filter =
                    "value.%s %s %s"
                            .formatted(field.getKey(), operator, literal(field.getValue(), random));
            var selector = new RecordSelector(null, null, filter, Instant.EPOCH);
            for (int i = 0; i < records.size(); i++) {
                var row = data.rows().get(i);
                if (row.type() == probe.type()) {
                    var verdict = selector.test(records.get(i));
                    assertThat(verdict).as(filter).isNotInstanceOf(Verdict.Undecided.class);
                    assertThat(verdict instanceof Verdict.Match)
                            .as("%s for %s", filter, row.data().model())
                            .isEqualTo(matches(row.data().model(), field, operator));
                }
            }
        }
    }

    @SuppressWarnings("unchecked") // A field has one type.
    private static boolean matches(
            Map<String, Object> model, Map.Entry<String, Object> field, String operator) {
        var value = (Comparable<Object>) model.get(field.getKey());
        if (value == null) {
            return operator.equals("!=") && model.containsKey(field.getKey());
        }
        int order = value.compareTo(field.getValue());
        return order == 0
                ? operator.contains("=") && !operator.equals("!=")
                : operator.equals("!=") || operator.startsWith(order < 0 ? "<" : ">");
    }

    private static String literal(Object value, Random random) {
        return switch (value) {
            case BigDecimal number when number.scale() > 0 -> number.toPlainString();
            case BigDecimal number when random.nextBoolean() -> number + ".0";
            case BigDecimal number ->
                    number + (number.toBigInteger().bitLength() < Long.SIZE ? "" : "u");
            case Instant time when random.nextBoolean() && time.toString().matches("[1-9].*") ->
                    "timestamp('%s')".formatted(time);
            case Duration time -> "duration('%sns')".formatted(time.toNanos());
            default -> Json.of(value.toString());
        };
    }
}

package io.moldau.broker.registry.format.avro;

import static io.moldau.broker.registry.format.TestSchemas.any;
import static io.moldau.broker.registry.format.TestSchemas.parse;
import static io.moldau.broker.registry.format.TestSchemas.problems;
import static io.moldau.broker.registry.format.TestSchemas.similar;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.proto.registry.SchemaType;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.apache.avro.Schema;
import org.apache.avro.SchemaCompatibility;
import org.apache.avro.SchemaCompatibility.SchemaCompatibilityType;
import org.apache.avro.generic.GenericData;
import org.apache.avro.generic.GenericDatumReader;
import org.apache.avro.generic.GenericDatumWriter;
import org.apache.avro.io.DecoderFactory;
import org.apache.avro.io.EncoderFactory;
import org.apache.avro.util.RandomData;
import org.junit.jupiter.api.Test;

class AvroPropertyTest {
    private static final int PAIRS = 3_000;

    private static String type(Random random, String name, int depth) {
        return switch (random.nextInt(depth == 0 ? 3 : 8)) {
            case 0 ->
                    "{'type':'enum','name':'E%s','symbols':[%s]%s}"
                            .formatted(
                                    name,
                                    any(random, "'A'", "'A','B'", "'A','B','C'"),
                                    any(random, "", ",'default':'A'"));
            case 1, 2 ->
                    any(
                            random,
                            "'int'",
                            "'long'",
                            "'float'",
                            "'double'",
                            "'string'",
                            "'bytes'",
                            "{'type':'fixed','name':'F%s','size':%s}"
                                    .formatted(name, 1 + random.nextInt(2)));
            case 3 -> "{'type':'array','items':%s}".formatted(type(random, name, depth - 1));
            case 4 -> "{'type':'map','values':%s}".formatted(type(random, name, depth - 1));
            case 5 ->
                    "[%s%s]"
                            .formatted(
                                    any(random, "", "'null',", "'null','boolean',"),
                                    random.nextInt(2) == 0
                                            ? type(random, name, 0)
                                            : record(random, name, depth - 1));
            default -> record(random, name, depth - 1);
        };
    }

    private static String record(Random random, String name, int depth) {
        var fields = new ArrayList<String>();
        for (var field : List.of("a", "b", "c")) {
            var type = type(random, name + field, depth);
            var declared =
                    any(
                            random,
                            "{'name':'%s','type':%s}",
                            "{'name':'%1$s','type':%2$s}",
                            "{'name':'%1$s2','aliases':['%1$s'],'type':%2$s}",
                            "{'name':'%1$s','type':['null','R" + name + "'],'default':null}",
                            "");
            Stream.of(declared.formatted(field, type))
                    .filter(each -> !each.isEmpty())
                    .forEach(fields::add);
        }
        return "{'type':'record','name':'R%s','fields':[%s]}"
                .formatted(name, String.join(",", fields));
    }

    private static ParsedAvroSchema schema(Random random) {
        return (ParsedAvroSchema) parse(SchemaType.AVRO, record(random, "", 1));
    }

    private static Object value(Schema schema, Random random, int depth) {
        return switch (schema.getType()) {
            case RECORD -> {
                var record = new GenericData.Record(schema);
                schema.getFields()
                        .forEach(field ->
                                record.put(field.pos(), value(field.schema(), random, depth + 1)));
                yield record;
            }
            case UNION ->
                    value(
                            schema.getTypes()
                                    .get(depth > 4 ? 0 : random.nextInt(schema.getTypes().size())),
                            random,
                            depth);
            case ARRAY -> Collections.singletonList(value(schema.getElementType(), random, depth));
            case MAP ->
                    Collections.singletonMap("key", value(schema.getValueType(), random, depth));
            default -> new RandomData(schema, 1, random.nextLong()).iterator().next();
        };
    }

    @Test
    void agreesWithTheLibraryAndAcceptsOnlyWhatCanBeRead() throws IOException {
        int changedAndAccepted = 0;
        for (int seed = 0; seed < PAIRS; seed++) {
            var writer = schema(new Random(seed));
            var reader = schema(similar(seed, -seed));
            boolean isAccepted = problems(reader, writer).isEmpty();

            assertThat(isAccepted)
                    .as("%s reads %s", reader.canonicalText(), writer.canonicalText())
                    .isEqualTo(
                            SchemaCompatibility.checkReaderWriterCompatibility(
                                                    reader.schema(), writer.schema())
                                            .getType()
                                    == SchemaCompatibilityType.COMPATIBLE);
            if (isAccepted) {
                changedAndAccepted += reader.canonicalText().equals(writer.canonicalText()) ? 0 : 1;
                var random = new Random(seed);
                for (int i = 0; i < 5; i++) {
                    var bytes = new ByteArrayOutputStream();
                    new GenericDatumWriter<>(writer.schema())
                            .write(
                                    value(writer.schema(), random, 0),
                                    EncoderFactory.get().directBinaryEncoder(bytes, null));
                    var decoder = DecoderFactory.get().binaryDecoder(bytes.toByteArray(), null);
                    assertThat(
                                    new GenericDatumReader<>(writer.schema(), reader.schema())
                                            .read(null, decoder))
                            .isNotNull();
                }
            }
        }
        assertThat(changedAndAccepted).isGreaterThan(PAIRS / 10);
    }

    @Property(tries = 300, seed = "1")
    void acceptsPromotionsNewSymbolsAndFieldsWithDefaults(@ForAll long seed) {
        var old = record(new Random(seed), "", 2);
        var evolved =
                old.replace("'float'", "'double'")
                        .replace("'int'", "'long'")
                        .replace("'symbols':[", "'symbols':['Z',")
                        .replace(
                                "'fields':[",
                                "'fields':[{'name':'added','type':'int','default':1},")
                        .replace(",]", "]");

        assertThat(problems(parse(SchemaType.AVRO, evolved), parse(SchemaType.AVRO, old)))
                .isEmpty();
    }

    @Property(tries = 300, seed = "1")
    void otherSpellingsHaveTheSameCanonicalText(@ForAll long seed) {
        var text = record(new Random(seed), "", 2);
        var first = text.replaceFirst("'name':'R'", "'name':'shop.R'");
        var second =
                text.replaceAll(
                                "'type':'(record|enum|fixed)','name':('\\w+')",
                                "'name' : $2,\r\n 'namespace':'shop', 'type':'$1'")
                        .replace("'string'", "{'type':'string'}");

        assertThat(parse(SchemaType.AVRO, second).canonicalText())
                .isEqualTo(parse(SchemaType.AVRO, first).canonicalText());
    }
}

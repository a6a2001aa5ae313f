package io.moldau.broker.api.config;

import static io.moldau.broker.api.HandlerFixture.call;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.api.HandlerFixture;
import io.moldau.metadata.FeatureLevel;
import io.moldau.metadata.MetadataCommand.RaiseFeatureLevel;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.message.AlterClientQuotasRequestData;
import org.apache.kafka.common.message.AlterClientQuotasRequestData.EntityData;
import org.apache.kafka.common.message.AlterClientQuotasRequestData.EntryData;
import org.apache.kafka.common.message.AlterClientQuotasRequestData.OpData;
import org.apache.kafka.common.message.DescribeClientQuotasRequestData;
import org.apache.kafka.common.message.DescribeClientQuotasRequestData.ComponentData;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ClientQuotasHandlersTest {
    private static final byte EXACT = 0;
    private static final byte DEFAULT = 1;
    private static final byte ANY = 2;

    private final HandlerFixture fixture = new HandlerFixture();
    private final AlterClientQuotasHandler alter = new AlterClientQuotasHandler(fixture.metadata);
    private final DescribeClientQuotasHandler describe =
            new DescribeClientQuotasHandler(fixture.metadata);

    @BeforeEach
    void createQuotas() {
        fixture.store.apply(new RaiseFeatureLevel("", FeatureLevel.SECURITY.number()));
        assertThat(
                        alter(
                                entry(1, "user", "edu"),
                                entry(2, "user", null),
                                entry(3, "user", "edu", "client-id", "etl"),
                                entry(4, "client-id", "etl")))
                .containsOnly(Errors.NONE);
    }

    /// @param entity alternating entity types and names
    private static EntryData entry(double rate, @Nullable String... entity) {
        var entry =
                new EntryData()
                        .setOps(List.of(new OpData().setKey("producer_byte_rate").setValue(rate)));
        for (int i = 0; i < entity.length; i += 2) {
            entry.entity()
                    .add(new EntityData().setEntityType(entity[i]).setEntityName(entity[i + 1]));
        }
        return entry;
    }

    private List<Errors> alter(EntryData... entries) {
        var request = new AlterClientQuotasRequestData().setEntries(Arrays.asList(entries));
        return call(alter, 1, request).entries().stream()
                .map(entry -> Errors.forCode(entry.errorCode()))
                .toList();
    }

    private static ComponentData component(String type, byte match, @Nullable String name) {
        return new ComponentData().setEntityType(type).setMatchType(match).setMatch(name);
    }

    /// Returns the matching rates by entity.
    private Map<String, Double> describe(boolean strict, ComponentData... components) {
        var request =
                new DescribeClientQuotasRequestData()
                        .setStrict(strict)
                        .setComponents(List.of(components));
        var found = new TreeMap<String, Double>();
        for (var entry : call(describe, 1, request).entries()) {
            var names = new StringBuilder();
            entry.entity()
                    .forEach(part ->
                            names.append(part.entityType())
                                    .append('=')
                                    .append(part.entityName())
                                    .append(' '));
            found.put(names.toString().strip(), entry.values().getFirst().value());
        }
        return found;
    }

    @Test
    void anEmptyFilterMatchesAllQuotas() {
        assertThat(describe(false)).hasSize(4);
    }

    @Test
    void anExactNameMatchesEveryEntityWithThatName() {
        assertThat(describe(false, component("user", EXACT, "edu")))
                .isEqualTo(Map.of("user=edu", 1.0, "user=edu client-id=etl", 3.0));
    }

    @Test
    void aStrictFilterExcludesEntitiesWithOtherTypes() {
        assertThat(describe(true, component("user", ANY, null)))
                .isEqualTo(Map.of("user=edu", 1.0, "user=null", 2.0));
        assertThat(describe(true)).isEmpty();
    }

    @Test
    void theDefaultMatchTypeMatchesOnlyTheDefaultEntity() {
        assertThat(describe(false, component("user", DEFAULT, null)))
                .isEqualTo(Map.of("user=null", 2.0));
    }

    @Test
    void rejectsInvalidEntities() {
        assertThat(
                        alter(
                                entry(1),
                                entry(1, "user", ""),
                                entry(1, "group", "g"),
                                entry(1, "ip", "127.0.0.1", "user", "edu"),
                                entry(1, "ip", "localhost")))
                .containsOnly(Errors.INVALID_REQUEST);
    }

    @Test
    void rejectsAnInvalidEntityThatChangesNothing() {
        assertThat(alter(entry(1, "ip", null, "user", "edu").setOps(List.of())))
                .containsExactly(Errors.INVALID_REQUEST);
    }

    @Test
    void rejectsADuplicateEntity() {
        assertThat(alter(entry(7, "user", "eva"), entry(8, "user", "eva")))
                .containsOnly(Errors.INVALID_REQUEST);
        assertThat(describe(true, component("user", EXACT, "eva"))).isEmpty();
    }

    @Test
    void validateOnlyChangesNothing() {
        var request =
                new AlterClientQuotasRequestData()
                        .setValidateOnly(true)
                        .setEntries(List.of(entry(7, "user", "eva")));

        call(alter, 1, request);

        assertThat(describe(false)).hasSize(4);
    }

    @Test
    void theLastNameOfARepeatedTypeApplies() {
        alter(entry(7, "user", "ada", "user", "eva"));

        assertThat(describe(false)).containsEntry("user=eva", 7.0).doesNotContainKey("user=ada");
    }
}

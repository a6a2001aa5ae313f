package io.moldau.broker.registry.subject;

import com.google.protobuf.MessageLite;
import io.moldau.proto.registry.Contract;
import io.moldau.proto.registry.Property;
import io.moldau.proto.registry.Rule;
import io.moldau.proto.registry.RuleSet;
import io.moldau.proto.registry.SchemaMetadata;
import io.moldau.proto.registry.Settings;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// Combines and compares the metadata and the rule sets of schemas.
@NullMarked
public final class Contracts {
    /// For a contract, and for the settings of a subject.
    private static final int BYTES_MAX = 1 << 20;

    /// The property that has the number of a version whose registration has named one.
    private static final String VERSION = "confluent:version";

    private static final String RESERVED = "confluent:reserved";

    private Contracts() {}

    static void checkSize(MessageLite message) {
        if (message.getSerializedSize() > BYTES_MAX) {
            throw RegistryError.SCHEMA_TOO_LARGE.with(
                    "The metadata and the rules have %s bytes, and the limit is %s."
                            .formatted(message.getSerializedSize(), BYTES_MAX));
        }
    }

    public static @Nullable String property(Contract contract, String name) {
        for (var property : contract.getMetadata().getPropertiesList()) {
            if (property.getName().equals(name)) {
                return property.getValue();
            }
        }
        return null;
    }

    public static Stream<Rule> rules(RuleSet rules) {
        return Stream.of(
                        rules.getMigrationRulesList(),
                        rules.getDomainRulesList(),
                        rules.getEncodingRulesList())
                .flatMap(List::stream);
    }

    /// Returns the names that the schema's fields must not have.
    static Set<String> reservedFields(Contract contract) {
        return Stream.of(Objects.requireNonNullElse(property(contract, RESERVED), "").split(","))
                .map(String::trim)
                .filter(name -> !name.isEmpty())
                .collect(Collectors.toCollection(TreeSet::new));
    }

    static boolean hasDefaults(Settings settings) {
        return settings.hasDefaultMetadata()
                || settings.hasOverrideMetadata()
                || settings.hasDefaultRuleSet()
                || settings.hasOverrideRuleSet();
    }

    /// Returns the contract of a new version. A part that the request lacks is that of the latest
    /// version. It takes precedence over the default, and the override over both.
    static Contract inherit(Contract requested, Contract latest, Settings settings) {
        var result = Contract.newBuilder();
        var metadata = requested.hasMetadata() ? requested : latest;
        if (metadata.hasMetadata()
                || settings.hasDefaultMetadata()
                || settings.hasOverrideMetadata()) {
            result.setMetadata(
                    merge(
                            merge(settings.getDefaultMetadata(), metadata.getMetadata()),
                            settings.getOverrideMetadata()));
        }
        var rules = requested.hasRuleSet() ? requested : latest;
        if (rules.hasRuleSet() || settings.hasDefaultRuleSet() || settings.hasOverrideRuleSet()) {
            result.setRuleSet(
                    merge(
                            merge(settings.getDefaultRuleSet(), rules.getRuleSet()),
                            settings.getOverrideRuleSet()));
        }
        return result.build();
    }

    private static SchemaMetadata merge(SchemaMetadata base, SchemaMetadata over) {
        return SchemaMetadata.newBuilder()
                .addAllTags(
                        sorted(
                                base.getTagsList(),
                                over.getTagsList(),
                                SchemaMetadata.Tags::getPath))
                .addAllProperties(
                        sorted(
                                base.getPropertiesList(),
                                over.getPropertiesList(),
                                Property::getName))
                .addAllSensitive(
                        sorted(base.getSensitiveList(), over.getSensitiveList(), name -> name))
                .build();
    }

    private static <T> Collection<T> sorted(List<T> base, List<T> over, Function<T, String> name) {
        var merged = new TreeMap<String, T>();
        Stream.concat(base.stream(), over.stream())
                .forEach(each -> merged.put(name.apply(each), each));
        return merged.values();
    }

    private static RuleSet merge(RuleSet base, RuleSet over) {
        return RuleSet.newBuilder()
                .addAllMigrationRules(
                        merge(base.getMigrationRulesList(), over.getMigrationRulesList()))
                .addAllDomainRules(merge(base.getDomainRulesList(), over.getDomainRulesList()))
                .addAllEncodingRules(
                        merge(base.getEncodingRulesList(), over.getEncodingRulesList()))
                .setEnableAt((over.getEnableAt().isEmpty() ? base : over).getEnableAt())
                .build();
    }

    private static List<Rule> merge(List<Rule> base, List<Rule> over) {
        var replaced = over.stream().map(Rule::getName).collect(Collectors.toSet());
        return Stream.concat(
                        base.stream().filter(rule -> !replaced.contains(rule.getName())),
                        over.stream())
                .toList();
    }

    static boolean hasVersion(Contract contract) {
        return property(contract, VERSION) != null;
    }

    static Contract withVersion(Contract contract, int number) {
        var version = SchemaMetadata.newBuilder();
        version.addPropertiesBuilder().setName(VERSION).setValue(Integer.toString(number));
        return contract.toBuilder()
                .setMetadata(merge(contract.getMetadata(), version.build()))
                .build();
    }

    /// Returns true if the two are equal but for `confluent:version`, which only one of them has.
    ///
    /// @param number of the version that has `stored`
    static boolean differInVersion(Contract requested, Contract stored, int number) {
        var wanted = property(requested, VERSION);
        return (wanted == null
                        ? hasVersion(stored)
                        : !hasVersion(stored) && wanted.equals(Integer.toString(number)))
                && withVersion(requested, number).equals(withVersion(stored, number));
    }

    static Contract withoutEmptyParts(Contract contract) {
        var result = contract.toBuilder();
        if (contract.getMetadata().equals(SchemaMetadata.getDefaultInstance())) {
            result.clearMetadata();
        }
        if (contract.getRuleSet().equals(RuleSet.getDefaultInstance())) {
            result.clearRuleSet();
        }
        return result.build();
    }

    /// Passes on the texts from which Confluent's registry calculates a GUID, in its order.
    static void forEachText(Contract contract, Consumer<String> add) {
        var marker = "\u0001";
        Consumer<Property> addProperty =
                property -> add.accept(property.getName() + property.getValue());
        if (contract.hasMetadata()) {
            add.accept(marker);
            for (var tags : contract.getMetadata().getTagsList()) {
                add.accept(tags.getPath());
                tags.getTagsList().forEach(add);
            }
            contract.getMetadata().getPropertiesList().forEach(addProperty);
            contract.getMetadata().getSensitiveList().forEach(add);
        }
        if (contract.hasRuleSet()) {
            add.accept(marker);
            for (var rule : rules(contract.getRuleSet()).toList()) {
                List.of(
                                rule.getName(),
                                rule.getDoc(),
                                rule.getKind(),
                                rule.getMode(),
                                rule.getType())
                        .forEach(add);
                rule.getTagsList().forEach(add);
                rule.getParamsList().forEach(addProperty);
                List.of(rule.getExpr(), rule.getOnSuccess(), rule.getOnFailure()).forEach(add);
                add.accept(rule.getDisabled() ? marker : "");
            }
            add.accept(contract.getRuleSet().getEnableAt());
        }
    }
}

package io.moldau.broker.registry.api;

import static io.moldau.broker.records.value.CodecException.quote;

import com.fasterxml.jackson.databind.JsonNode;
import io.moldau.broker.registry.subject.Contracts;
import io.moldau.broker.registry.subject.RegistryError;
import io.moldau.proto.registry.Contract;
import io.moldau.proto.registry.Property;
import io.moldau.proto.registry.Rule;
import io.moldau.proto.registry.RuleSet;
import io.moldau.proto.registry.SchemaMetadata;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/// Reads, validates and renders metadata and rule sets.
@NullMarked
final class ContractJson {
    private static final List<String> KINDS = List.of("TRANSFORM", "CONDITION");
    private static final List<String> MIGRATION_MODES = List.of("UPGRADE", "DOWNGRADE", "UPDOWN");
    private static final List<String> RECORD_MODES = List.of("WRITE", "READ", "WRITEREAD");
    private static final List<String> ENVIRONMENTS =
            List.of("ALL", "CLIENT", "GATEWAY", "SERVER", "NONE");

    /// Their executors store keys in the registry.
    private static final Set<String> ENCRYPTING_TYPES = Set.of("ENCRYPT", "ENCRYPT_PAYLOAD");

    private ContractJson() {}

    static Contract parse(JsonNode body) {
        var fields = new JsonFields(body);
        var contract = Contract.newBuilder();
        if (fields.has("metadata")) {
            contract.setMetadata(metadata(fields.object("metadata")));
        }
        if (fields.has("ruleSet")) {
            contract.setRuleSet(ruleSet(fields.object("ruleSet")));
        }
        return contract.build();
    }

    static SchemaMetadata metadata(JsonFields fields) {
        var metadata =
                SchemaMetadata.newBuilder()
                        .addAllProperties(properties(fields.object("properties")))
                        .addAllSensitive(fields.set("sensitive"));
        var tags = fields.object("tags");
        tags.names()
                .forEach(
                        path -> metadata.addTagsBuilder().setPath(path).addAllTags(tags.set(path)));
        return metadata.build();
    }

    private static List<Property> properties(JsonFields fields) {
        return fields.names().stream()
                .filter(fields::has)
                .map(name ->
                        Property.newBuilder().setName(name).setValue(fields.text(name)).build())
                .toList();
    }

    static RuleSet ruleSet(JsonFields fields) {
        var rules =
                RuleSet.newBuilder()
                        .addAllMigrationRules(rules(fields, "migrationRules", MIGRATION_MODES))
                        .addAllDomainRules(rules(fields, "domainRules", RECORD_MODES))
                        .addAllEncodingRules(rules(fields, "encodingRules", RECORD_MODES))
                        .setEnableAt(fields.text("enableAt"))
                        .build();
        if (!rules.getEnableAt().isEmpty() && !ENVIRONMENTS.contains(rules.getEnableAt())) {
            throw RegistryError.INVALID_RULE_SET.with(
                    "Invalid rule set. enableAt must be one of %s.".formatted(ENVIRONMENTS));
        }
        var names = new HashSet<String>();
        for (var rule : Contracts.rules(rules).toList()) {
            check(names.add(rule.getName()), rule, "has the name of another rule");
        }
        return rules;
    }

    private static List<Rule> rules(JsonFields set, String name, List<String> modes) {
        return set.list(name).stream().map(each -> rule(JsonFields.of(each, name), modes)).toList();
    }

    private static Rule rule(JsonFields fields, List<String> modes) {
        var rule =
                Rule.newBuilder()
                        .setName(fields.text("name"))
                        .setDoc(fields.text("doc"))
                        .setKind(fields.text("kind").isEmpty() ? "TRANSFORM" : fields.text("kind"))
                        .setMode(fields.text("mode").isEmpty() ? "WRITEREAD" : fields.text("mode"))
                        .setType(fields.text("type"))
                        .addAllTags(fields.set("tags"))
                        .addAllParams(properties(fields.object("params")))
                        .setExpr(fields.text("expr"))
                        .setOnSuccess(fields.text("onSuccess"))
                        .setOnFailure(fields.text("onFailure"))
                        .setDisabled(fields.flag("disabled"))
                        .build();
        check(
                rule.getName().matches("[\\p{L}_][\\p{L}\\p{Nd}_-]{0,255}"),
                rule,
                "needs a name of 1 to 256 letters, digits, '_' and '-' that starts with a letter or '_'");
        check(!rule.getType().isEmpty(), rule, "needs a type");
        check(KINDS.contains(rule.getKind()), rule, "needs one of the kinds " + KINDS);
        check(modes.contains(rule.getMode()), rule, "needs one of the modes " + modes);
        check(
                rule.getMode().equals(modes.getLast())
                        || !(rule.getOnSuccess() + rule.getOnFailure()).contains(","),
                rule,
                "has two actions, which needs the mode " + modes.getLast());
        check(
                !ENCRYPTING_TYPES.contains(rule.getType().toUpperCase(Locale.ROOT)),
                rule,
                "encrypts, and Moldau's schema registry has no service for its keys");
        return rule;
    }

    private static void check(boolean isValid, Rule rule, String problem) {
        if (!isValid) {
            throw RegistryError.INVALID_RULE_SET.with(
                    "Invalid rule set. The rule %s %s.".formatted(quote(rule.getName()), problem));
        }
    }

    /// Returns the fields `metadata` and `ruleSet`, if it has them.
    static Map<String, Object> of(Contract contract) {
        var json = new LinkedHashMap<String, Object>();
        if (contract.hasMetadata()) {
            json.put("metadata", of(contract.getMetadata()));
        }
        if (contract.hasRuleSet()) {
            json.put("ruleSet", of(contract.getRuleSet()));
        }
        return json;
    }

    static Map<String, Object> of(SchemaMetadata metadata) {
        var tags = new LinkedHashMap<String, Object>();
        metadata.getTagsList().forEach(each -> tags.put(each.getPath(), each.getTagsList()));
        var json = new LinkedHashMap<String, Object>();
        json.put("tags", tags);
        json.put("properties", of(metadata.getPropertiesList()));
        json.put("sensitive", metadata.getSensitiveList());
        return withoutEmpty(json);
    }

    private static Map<String, Object> of(List<Property> properties) {
        var json = new LinkedHashMap<String, Object>();
        properties.forEach(each -> json.put(each.getName(), each.getValue()));
        return json;
    }

    static Map<String, Object> of(RuleSet rules) {
        var json = new LinkedHashMap<String, Object>();
        json.put(
                "migrationRules",
                rules.getMigrationRulesList().stream().map(ContractJson::of).toList());
        json.put("domainRules", rules.getDomainRulesList().stream().map(ContractJson::of).toList());
        json.put(
                "encodingRules",
                rules.getEncodingRulesList().stream().map(ContractJson::of).toList());
        json.put("enableAt", rules.getEnableAt());
        return withoutEmpty(json);
    }

    private static Map<String, Object> of(Rule rule) {
        var json = new LinkedHashMap<String, Object>();
        json.put("name", rule.getName());
        json.put("doc", rule.getDoc());
        json.put("kind", rule.getKind());
        json.put("mode", rule.getMode());
        json.put("type", rule.getType());
        json.put("tags", rule.getTagsList());
        json.put("params", of(rule.getParamsList()));
        json.put("expr", rule.getExpr());
        json.put("onSuccess", rule.getOnSuccess());
        json.put("onFailure", rule.getOnFailure());
        json.put("disabled", rule.getDisabled());
        return withoutEmpty(json);
    }

    private static Map<String, Object> withoutEmpty(Map<String, Object> json) {
        json.values()
                .removeIf(value ->
                        value.equals("") || value.equals(List.of()) || value.equals(Map.of()));
        return json;
    }
}

package io.moldau.cli.schemas;

import io.moldau.broker.records.registry.RegistryUnavailableException;
import io.moldau.broker.records.registry.SchemaLookupException;
import io.moldau.broker.records.registry.Subjects;
import io.moldau.broker.records.registry.UnknownRouteException;
import io.moldau.cli.common.CliException;
import io.moldau.cli.common.ProgressLine;
import io.moldau.cli.endpoint.ListenerRegistry;
import io.moldau.cli.schemas.RegistryContent.Entry;
import io.moldau.cli.schemas.RegistryContent.Name;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// Reads the subjects of a registry through its API, with the versions that are soft deleted.
@NullMarked
public record RegistryReader(RegistryClient client, ProgressLine progress) {
    private static final int PAGE_SIZE = 2_000;

    /// The schemas of a page must fit into a response.
    private static final int SCHEMAS_PAGE_SIZE = 50;

    /// Some registries ignore the page, and return all subjects each time.
    public Set<String> subjects() {
        var subjects = new TreeSet<String>();
        for (int offset = 0, known = -1; subjects.size() > known; ) {
            known = subjects.size();
            var page =
                    list(
                            "subjects?deleted=true&withSettings=true&subjectPrefix=%s&offset=%s&limit=%s"
                                    .formatted(RegistryClient.segment(":*:"), offset, PAGE_SIZE));
            if (offset == 0 && page.isEmpty()) {
                // A registry without contexts may take their wildcard for a prefix.
                page = list("subjects?deleted=true");
            }
            page.forEach(subject -> subjects.add(String.valueOf(subject)));
            offset += page.size();
        }
        return subjects;
    }

    /// Reads everything that the registry lists.
    RegistryContent read() {
        var subjects = subjects();
        var content = new RegistryContent();
        try {
            listSchemas(
                    "aliases=true&latestOnly=true&deleted=true",
                    ":*:",
                    json -> {
                        if (json.get("aliases") instanceof List<?> aliases) {
                            aliases.forEach(alias -> subjects.add(String.valueOf(alias)));
                        }
                    });
        } catch (RegistryUnavailableException unavailable) {
            content.leftOut()
                    .put("The aliases", "They could not be listed. " + unavailable.getMessage());
        } catch (SchemaLookupException _) {
            // A registry without this route has no aliases.
        }
        var contexts = new ArrayList<String>();
        if (tolerating("contexts").orElse(null) instanceof List<?> names) {
            names.stream()
                    .filter(name -> !".".equals(name) && !":.:".equals(name))
                    .forEach(name -> contexts.add(":" + name + ":"));
        }
        return read(subjects, contexts, content);
    }

    public RegistryContent read(Collection<String> subjects, Collection<String> contexts) {
        return read(subjects, contexts, new RegistryContent());
    }

    private RegistryContent read(
            Collection<String> subjects, Collection<String> contexts, RegistryContent content) {
        int done = 0;
        for (var subject : subjects) {
            progress.show(
                    "Reading %s %s of %s subjects"
                            .formatted(
                                    ProgressLine.bar(done, subjects.size()),
                                    done++,
                                    subjects.size()));
            var segment = RegistryClient.segment(subject);
            optional("config/" + segment).ifPresent(json -> content.putConfig(subject, json));
            optional("mode/" + segment)
                    .ifPresent(json -> content.putMode(subject, json.get("mode")));
            if (content.isAlias(subject)) {
                readBehindAlias(subject, content);
            } else {
                readVersions(subject, content);
            }
        }
        progress.clear();
        readContexts(contexts, content);
        readAssociations(content);
        return content;
    }

    private void readAssociations(RegistryContent content) {
        var found = content.associations();
        for (int known = -1; found.size() > known; ) {
            known = found.size();
            if (tolerating(
                                    "associations/resources/-/-?offset=%s&limit=%s"
                                            .formatted(known, PAGE_SIZE))
                            .orElse(null)
                    instanceof List<?> page) {
                page.stream()
                        .map(json -> Association.of(object(json)))
                        .forEach(each -> found.put(each.name(), each));
            }
        }
    }

    private void readContexts(Collection<String> more, RegistryContent content) {
        optional("config?defaultToGlobal=true").ifPresent(json -> content.putConfig("", json));
        var named = new TreeSet<>(content.contexts());
        named.addAll(more);
        named.remove("");
        named.add(RegistryContent.ROOT);
        for (var context : named) {
            var segment = RegistryClient.segment(context);
            if (tolerating("config/" + segment).orElse(null) instanceof Map<?, ?> json) {
                content.putConfig(context, json);
            }
            if (tolerating("mode/" + segment).orElse(null) instanceof Map<?, ?> json) {
                content.putMode(context, json.get("mode"));
            }
        }
        var asked = new HashSet<String>();
        for (var any : content.versions().values()) {
            var subject = any.name().subject();
            if (!content.isAlias(subject) && asked.add(Subjects.context(subject))) {
                optional(
                                "schemas/ids/%s?fetchMaxId=true&subject=%s"
                                        .formatted(any.id(), RegistryClient.segment(subject)))
                        .map(json -> json.get("maxId"))
                        .ifPresent(id ->
                                content.maxIds()
                                        .merge(
                                                Subjects.context(subject),
                                                RegistryClient.number(id),
                                                Math::max));
            }
        }
    }

    /// A subject may have had versions before it became an alias. Only this route shows them.
    private void readBehindAlias(String subject, RegistryContent content) {
        for (boolean withDeleted : List.of(true, false)) {
            listSchemas(
                    "deleted=" + withDeleted,
                    subject,
                    json -> {
                        if (subject.equals(json.get("subject"))) {
                            var name =
                                    new Name(subject, RegistryClient.number(json.get("version")));
                            content.put(Entry.of(name, json, guidOf(json), withDeleted));
                        }
                    });
        }
    }

    /// Some registries ignore the page, and return all schemas each time.
    private void listSchemas(String query, String prefix, Consumer<Map<?, ?>> action) {
        var seen = new HashSet<String>();
        for (int offset = 0, known = -1, limit = SCHEMAS_PAGE_SIZE; seen.size() > known; ) {
            List<?> page;
            try {
                page =
                        client.transport()
                                                .get(
                                                        "schemas?%s&subjectPrefix=%s&offset=%s&limit=%s"
                                                                .formatted(
                                                                        query,
                                                                        RegistryClient.segment(
                                                                                prefix),
                                                                        offset,
                                                                        limit),
                                                        System.nanoTime()
                                                                + ListenerRegistry.TIMEOUT
                                                                        .toNanos())
                                                .orElse(null)
                                        instanceof List<?> list
                                ? list
                                : List.of();
            } catch (SchemaLookupException maybeTooLarge) {
                if (limit == 1) {
                    throw maybeTooLarge;
                }
                limit = 1;
                continue;
            }
            known = seen.size();
            for (var each : page) {
                if (each instanceof Map<?, ?> json
                        && seen.add(json.get("version") + " " + json.get("subject"))) {
                    action.accept(json);
                }
            }
            offset += page.size();
        }
    }

    private static @Nullable String guidOf(Map<?, ?> json) {
        return json.get("guid") instanceof String guid ? guid : null;
    }

    /// Returns empty if the registry rejects the request, as one without contexts may.
    private Optional<Object> tolerating(String path) {
        try {
            var response = client.request("GET", path, null);
            return response.errorCode() == 0 ? Optional.of(response.json()) : Optional.empty();
        } catch (UnknownRouteException _) {
            return Optional.empty();
        }
    }

    private void readVersions(String subject, RegistryContent content) {
        var segment = RegistryClient.segment(subject);
        var versions = "subjects/%s/versions".formatted(segment);
        var live = Set.copyOf(list(versions));
        for (var number : list(versions + "?deleted=true")) {
            var json =
                    new HashMap<Object, Object>(
                            object(
                                    client.send(
                                            "GET",
                                            "%s/%s?deleted=true"
                                                    .formatted(
                                                            versions,
                                                            RegistryClient.number(number)),
                                            null)));
            if (json.get("schemaType") == null) {
                // Some registries have the type and the references only here.
                object(
                                client.send(
                                        "GET",
                                        "schemas/ids/%s?subject=%s"
                                                .formatted(
                                                        RegistryClient.number(json.get("id")),
                                                        segment),
                                        null))
                        .forEach(json::putIfAbsent);
            }
            var name = new Name(subject, RegistryClient.number(number));
            content.put(Entry.of(name, json, guidOf(json), !live.contains(number)));
        }
    }

    private List<?> list(String path) {
        if (client.find(path).orElse(List.of()) instanceof List<?> list) {
            return list;
        }
        throw CliException.failure(
                "%s has not responded to %s with a list; check its URL."
                        .formatted(client.transport().name(), path));
    }

    private Map<?, ?> object(Object json) {
        if (json instanceof Map<?, ?> fields) {
            return fields;
        }
        throw CliException.failure(
                "%s has not responded with a schema; check its URL."
                        .formatted(client.transport().name()));
    }

    /// Returns empty if the subject has no such setting, or the registry has no such route.
    private Optional<Map<?, ?>> optional(String path) {
        try {
            return client.find(path).map(this::object);
        } catch (UnknownRouteException _) {
            return Optional.empty();
        }
    }
}

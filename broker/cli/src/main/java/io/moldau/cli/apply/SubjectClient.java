package io.moldau.cli.apply;

import io.moldau.broker.records.registry.RegistryTransport;
import io.moldau.cli.apply.file.Setup;
import io.moldau.cli.common.CliException;
import io.moldau.cli.schemas.RegistryClient;
import io.moldau.cli.schemas.RegistryContent;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// The requests to the schema registry for the subjects of the files.
@NullMarked
final class SubjectClient {
    private final RegistryClient client;
    private final Map<String, Setup.Subject> subjects;

    /// The registry's numbers of the listed versions, as far as they are known.
    private final IdentityHashMap<Setup.Version, Integer> numbers = new IdentityHashMap<>();

    SubjectClient(RegistryTransport registry, Map<String, Setup.Subject> subjects) {
        this.client = new RegistryClient(registry);
        this.subjects = subjects;
    }

    private static String configPath(String subject) {
        return subject.isEmpty() ? "config" : "config/" + RegistryClient.segment(subject);
    }

    /// Returns the settings that the subject itself has.
    Map<String, Object> config(String subject) {
        var content = new RegistryContent();
        if (client.find(configPath(subject)).orElse(null) instanceof Map<?, ?> json) {
            content.putConfig(subject, json);
        }
        return content.configs().getOrDefault(subject, Map.of());
    }

    void configure(Operation.ConfigureSubject change) {
        var _ =
                client.send(
                        "PUT",
                        configPath(change.subject()),
                        Collections.singletonMap(change.name(), change.value()));
    }

    /// Returns the versions that are not deleted, in ascending order.
    List<Integer> versions(String subject) {
        if (RegistryContent.isContext(subject)) {
            return List.of();
        }
        var listed =
                (List<?>)
                        client.find(
                                        "subjects/%s/versions"
                                                .formatted(RegistryClient.segment(subject)))
                                .orElse(List.of());
        return listed.stream().map(RegistryClient::number).sorted().toList();
    }

    /// A version of the registry.
    ///
    /// @param json as the registry returns it
    record Found(int number, Map<?, ?> json) {}

    /// Returns the version of the subject that has the schema. If the files list no metadata or no
    /// rules, it may have any.
    Optional<Found> find(Setup.Subject subject, Setup.Version version) {
        var response =
                body(version)
                        .map(body ->
                                client.request(
                                        "POST",
                                        "subjects/" + RegistryClient.segment(subject.name()),
                                        body));
        // The registration reports the cause of an error. A lookup also searches other contexts.
        return response.filter(found -> found.errorCode() == 0)
                .map(found -> (Map<?, ?>) found.json())
                .filter(json -> subject.name().equals(json.get("subject")))
                .map(json -> new Found(remember(version, json), json));
    }

    /// Returns whether the settings that apply to the subject add the field to each new version.
    ///
    /// @param field `metadata` or `ruleSet`
    boolean addsToVersions(String subject, String field) {
        var config =
                (Map<?, ?>) client.send("GET", configPath(subject) + "?defaultToGlobal=true", null);
        var suffix = Character.toUpperCase(field.charAt(0)) + field.substring(1);
        return config.get("default" + suffix) != null || config.get("override" + suffix) != null;
    }

    private int remember(Setup.Version version, Object json) {
        int number = RegistryClient.number(((Map<?, ?>) json).get("version"));
        numbers.put(version, number);
        return number;
    }

    /// Returns why the subject would not accept the version now. Returns nothing if the version
    /// refers to one that is not registered yet.
    List<String> problems(Setup.Subject subject, Setup.Version version) {
        var path =
                "compatibility/subjects/%s/versions?verbose=true"
                        .formatted(RegistryClient.segment(subject.name()));
        return body(version).stream()
                .map(body -> (Map<?, ?>) client.send("POST", path, body))
                .flatMap(result ->
                        ((List<?>) Objects.requireNonNull(result.get("messages"))).stream())
                .map(String::valueOf)
                .toList();
    }

    void register(Setup.Subject subject, Setup.Version version) {
        var body =
                body(version)
                        .orElseThrow(() ->
                                CliException.failure(
                                        "It refers to a schema that was not registered."));
        var path =
                "subjects/%s/versions%s"
                        .formatted(
                                RegistryClient.segment(subject.name()),
                                version.force() ? "?force=true" : "");
        var _ = remember(version, client.send("POST", path, body));
    }

    /// Soft deletes the versions, so that stored records can still be decoded.
    void delete(String subject) {
        var response =
                client.request("DELETE", "subjects/" + RegistryClient.segment(subject), null);
        if (response.errorCode() != 0 && !response.isNotFound()) {
            throw CliException.failure(response.json().toString());
        }
    }

    /// Returns empty if a referenced version is not registered.
    private Optional<Map<String, ?>> body(Setup.Version version) {
        var references = new ArrayList<Map<String, ?>>();
        for (var reference : version.references()) {
            var number = numberOf(reference);
            if (number == null) {
                return Optional.empty();
            }
            references.add(
                    Map.of(
                            "name",
                            reference.name(),
                            "subject",
                            reference.subject(),
                            "version",
                            number));
        }
        var body = new TreeMap<String, Object>(version.body());
        body.put("references", references);
        return Optional.of(body);
    }

    private @Nullable Integer numberOf(Setup.Reference reference) {
        var subject = subjects.get(reference.subject());
        var listed =
                subject == null ? Optional.<Setup.Version>empty() : subject.versionOf(reference);
        if (listed.isPresent()) {
            return numbers.get(listed.get());
        }
        var registered = versions(reference.subject());
        var number = reference.version();
        if (number == null ? !registered.isEmpty() : registered.contains(number)) {
            return number == null ? registered.getLast() : number;
        }
        if (subject == null) {
            throw CliException.failure(
                    "It refers to %s, which neither the registry nor a file has."
                            .formatted(
                                    reference.subject()
                                            + (number == null ? "" : " version " + number)));
        }
        return null;
    }
}

package io.moldau.cli.compat;

import io.moldau.cli.common.AlterConfigOps;
import io.moldau.cli.common.CliErrors;
import io.moldau.cli.common.CliException;
import io.moldau.cli.common.ExitStatus;
import io.moldau.cli.text.TextOutput;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.regex.Pattern;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.errors.TopicExistsException;
import org.apache.kafka.common.internals.Topic;

/// `kafka-topics`; see [KafkaTool].
record KafkaTopics(TextOutput out, KafkaToolArgs args, Admin admin) {
    static final Set<String> FLAGS =
            Set.of(
                    "--create",
                    "--list",
                    "--describe",
                    "--alter",
                    "--delete",
                    "--topic",
                    "--partitions",
                    "--replication-factor",
                    "--replica-assignment",
                    "--config",
                    "--delete-config",
                    "--if-exists",
                    "--if-not-exists",
                    "--exclude-internal",
                    "--force",
                    "--topics-with-overrides",
                    "--under-replicated-partitions",
                    "--unavailable-partitions",
                    "--under-min-isr-partitions",
                    "--at-min-isr-partitions");

    private static final String COLLISION_WARNING =
            "WARNING: Due to limitations in metric names, topics with a period ('.') or underscore"
                    + " ('_') could collide. To avoid issues it is best to use either, but not both.";

    int run() throws Exception {
        try {
            switch (args.action()) {
                case "list" -> list();
                case "create" -> create();
                case "describe" -> new KafkaTopicDescriptions(out, args, admin).print(existing());
                case "alter" -> alter();
                case "delete" -> {
                    args.required("--topic");
                    admin.deleteTopics(existing()).all().get();
                }
                default ->
                        throw CliException.usage(
                                "kafka-topics has no action --%s.".formatted(args.action()));
            }
            return ExitStatus.OK;
        } catch (ExecutionException | IllegalArgumentException failure) {
            var cause = CliErrors.unwrap(failure);
            if (cause instanceof AuthenticationException
                    || !(cause instanceof ApiException
                            || cause instanceof IllegalArgumentException)) {
                throw failure;
            }
            out.println("Error while executing topic command : " + cause.getMessage());
            return ExitStatus.FAILURE;
        }
    }

    private void list() throws Exception {
        var topics = matching();
        topics.forEach(out::println);
        if (topics.isEmpty()) {
            out.println();
        }
    }

    /// `--topic` is a regular expression in which a comma separates alternatives.
    private List<String> matching() throws Exception {
        var expression = args.value("--topic").orElse(".*").strip().replace(',', '|');
        var pattern =
                Pattern.compile(expression.replace(" ", "").replaceAll("^[\"']+|[\"']+$", ""));
        var options = new ListTopicsOptions().listInternal(!args.has("--exclude-internal"));
        return admin.listTopics(options).names().get().stream()
                .filter(pattern.asMatchPredicate())
                .sorted()
                .toList();
    }

    private List<String> existing() throws Exception {
        var topics = matching();
        if (topics.isEmpty() && args.has("--topic") && !args.has("--if-exists")) {
            throw new IllegalArgumentException(
                    "Topic '%s' does not exist as expected".formatted(args.required("--topic")));
        }
        return topics;
    }

    private void create() throws Exception {
        for (var name : args.required("--topic").split(",", -1)) {
            if (Topic.hasCollisionChars(name)) {
                out.println(COLLISION_WARNING);
            }
            try {
                admin.createTopics(List.of(newTopic(name).configs(args.properties("--config"))))
                        .all()
                        .get();
                out.println("Created topic %s.".formatted(name));
            } catch (ExecutionException failure) {
                if (!(args.has("--if-not-exists")
                        && failure.getCause() instanceof TopicExistsException)) {
                    throw failure;
                }
            }
        }
    }

    private NewTopic newTopic(String name) {
        if (args.has("--replica-assignment")) {
            var replicas = new HashMap<Integer, List<Integer>>();
            assignment().forEach(ids -> replicas.put(replicas.size(), ids));
            return new NewTopic(name, replicas);
        }
        var partitions = args.number("--partitions");
        var factor = args.number("--replication-factor");
        if (factor.filter(n -> n < 1 || n > Short.MAX_VALUE).isPresent()) {
            throw new IllegalArgumentException(
                    "The replication factor must be between 1 and 32767 inclusive");
        }
        if (partitions.filter(n -> n < 1).isPresent()) {
            throw new IllegalArgumentException("The partitions must be greater than 0");
        }
        return new NewTopic(name, partitions.map(Math::toIntExact), factor.map(Long::shortValue));
    }

    /// `1:2,2:3` is two partitions with two replicas each.
    private List<List<Integer>> assignment() {
        var partitions = new ArrayList<List<Integer>>();
        for (var replicas : args.required("--replica-assignment").split(",", -1)) {
            partitions.add(
                    Arrays.stream(replicas.split(":", -1))
                            .map(id -> Integer.valueOf(id.strip()))
                            .toList());
        }
        return partitions;
    }

    /// `--config` and `--delete-config` are accepted as they were by Kafka's tool before 3.0.
    private void alter() throws Exception {
        args.required("--topic");
        var changes =
                AlterConfigOps.of(args.properties("--config"), args.values("--delete-config"));
        if (changes.isEmpty()) {
            args.required("--partitions");
        }
        for (var topic : existing()) {
            if (args.has("--partitions")) {
                admin.createPartitions(Map.of(topic, newPartitions(topic))).all().get();
            }
            if (!changes.isEmpty()) {
                var resource = new ConfigResource(ConfigResource.Type.TOPIC, topic);
                admin.incrementalAlterConfigs(Map.of(resource, changes)).all().get();
            }
        }
    }

    private NewPartitions newPartitions(String topic) throws Exception {
        int count = Math.toIntExact(args.number("--partitions").orElseThrow());
        if (!args.has("--replica-assignment")) {
            return NewPartitions.increaseTo(count);
        }
        var current = admin.describeTopics(List.of(topic)).allTopicNames().get().get(topic);
        return NewPartitions.increaseTo(
                count, assignment().stream().skip(current.partitions().size()).toList());
    }
}

package io.moldau.chaos.workload;

import io.moldau.chaos.history.HistoryWriter;
import io.moldau.chaos.history.Operation.Stage;
import io.moldau.chaos.history.OperationValue;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.common.errors.InvalidPartitionsException;
import org.apache.kafka.common.errors.InvalidReplicationFactorException;
import org.apache.kafka.common.errors.NotControllerException;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.errors.ThrottlingQuotaExceededException;
import org.apache.kafka.common.errors.TopicExistsException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;

/// An admin client that creates topics, adds partitions and deletes topics. It never retries,
/// because a retry would hide the outcome of the first attempt.
final class TopicAdmin extends ClientThread {
    private static final int PARTITIONS_MAX = 4;

    private final WorkloadConfig config;
    private final HistoryWriter history;
    private final TopicNames names;
    private final double operationsPerSecond;
    private final Random random;
    private final Admin admin;
    private int process;

    TopicAdmin(
            WorkloadConfig config,
            HistoryWriter history,
            TopicNames names,
            String name,
            double operationsPerSecond,
            long seed) {
        super(name);
        this.config = config;
        this.history = history;
        this.names = names;
        this.operationsPerSecond = operationsPerSecond;
        this.random = new Random(seed);
        process = history.newProcess();
        admin = Admin.create(ClientSettings.admin(config, name, 0));
        start(this::run);
    }

    private void run() {
        while (!isStopping()) {
            long pauseNanos = (long) (random.nextDouble() * 2e9 / operationsPerSecond);
            LockSupport.parkNanos(pauseNanos);
            var topic = names.next(random);
            int partitions = 1 + random.nextInt(PARTITIONS_MAX);
            switch (random.nextInt(5)) {
                case 0, 1 -> create(topic, partitions);
                case 2, 3 -> createPartitions(topic, partitions);
                default -> delete(topic);
            }
        }
    }

    private void create(String topic, int partitions) {
        var request = new OperationValue.Other(List.of(topic, (long) partitions));
        history.invoke(process, "create-topic", request);
        var topics = List.of(new NewTopic(topic, partitions, config.replicationFactor()));
        complete("create-topic", request, admin.createTopics(topics).all());
    }

    private void createPartitions(String topic, int partitions) {
        var request = new OperationValue.Other(List.of(topic, (long) partitions));
        history.invoke(process, "create-partitions", request);
        var increase = Map.of(topic, NewPartitions.increaseTo(partitions));
        complete("create-partitions", request, admin.createPartitions(increase).all());
    }

    private void delete(String topic) {
        var request = new OperationValue.Other(List.of(topic));
        history.invoke(process, "delete-topic", request);
        complete("delete-topic", request, admin.deleteTopics(List.of(topic)).all());
    }

    private void complete(String f, OperationValue request, KafkaFuture<Void> future) {
        try {
            future.get();
            history.succeed(process, f, request);
        } catch (ExecutionException e) {
            fail(f, request, e.getCause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while waiting for " + f, e);
        }
    }

    private void fail(String f, OperationValue request, Throwable failure) {
        var type =
                switch (failure) {
                    case TopicExistsException _,
                            UnknownTopicOrPartitionException _,
                            InvalidPartitionsException _,
                            InvalidReplicationFactorException _,
                            InvalidConfigurationException _,
                            NotControllerException _,
                            PolicyViolationException _,
                            ThrottlingQuotaExceededException _ ->
                            Stage.FAIL;
                    default -> Stage.INFO;
                };
        history.complete(process, type, f, request, reason(failure));
        if (type == Stage.INFO) {
            process = history.newProcess();
        }
    }

    /// Maps an error that reveals the state of the topic to the name that the metadata checker
    /// expects.
    private static String reason(Throwable failure) {
        return switch (failure) {
            case TopicExistsException _ -> "exists";
            case UnknownTopicOrPartitionException _ -> "absent";
            case InvalidPartitionsException _ -> "not-more";
            default -> failure.toString();
        };
    }

    /// Describes every topic after all nodes have recovered and all changes have stopped. It is
    /// called on one admin client, after its thread has ended.
    void describeAll(Duration timeout) {
        long deadline = System.nanoTime() + timeout.toNanos();
        for (var topic : names.used()) {
            if (System.nanoTime() < deadline) {
                describe(topic);
            }
        }
    }

    private void describe(String topic) {
        var request = new OperationValue.Other(Arrays.asList(topic, null));
        history.invoke(process, "describe-topic", request);
        try {
            var description =
                    admin.describeTopics(List.of(topic)).topicNameValues().get(topic).get();
            var value =
                    new OperationValue.Other(
                            List.of(topic, (long) description.partitions().size()));
            history.succeed(process, "describe-topic", value);
        } catch (ExecutionException e) {
            if (e.getCause() instanceof UnknownTopicOrPartitionException) {
                history.succeed(process, "describe-topic", request);
            } else {
                var error = e.getCause().toString();
                history.complete(process, Stage.FAIL, "describe-topic", request, error);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while waiting for " + topic, e);
        }
    }

    void closeAdmin() {
        admin.close(Duration.ofSeconds(1));
    }

    /// Does nothing, because an admin client has no state to lose.
    @Override
    public void crash() {}

    @Override
    public void stop() {
        super.stop();
        LockSupport.unpark(thread());
    }
}

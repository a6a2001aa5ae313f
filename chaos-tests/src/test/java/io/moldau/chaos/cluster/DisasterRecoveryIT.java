package io.moldau.chaos.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.chaos.run.BrokerProcess;
import io.moldau.testing.TestClients;
import io.moldau.testing.Tier;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;

/// Runs the procedures of "Disaster recovery" in docs/operate/disaster-recovery.md.
@Tag(Tier.FULL)
class DisasterRecoveryIT {
    private static final String START =
            "moldau start --data /var/lib/moldau --join node1:9094,node2:9094,node3:9094";
    private static final String TOPIC = "orders";
    private static final String GROUP = "billing";
    private static final int PARTITIONS = 3;
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private DocumentedMachines machines;
    private List<BrokerProcess> nodes;
    private String clusterId;

    /// Starts three nodes with 60 records, of which the group has consumed the first 30.
    @BeforeEach
    void startCluster(TestInfo test) throws Exception {
        machines =
                new DocumentedMachines("recovery-" + test.getTestMethod().orElseThrow().getName());
        nodes =
                IntStream.rangeClosed(1, 3)
                        .mapToObj(id ->
                                machines.launch("node" + id, START + " --override node.id=" + id))
                        .toList();
        nodes.forEach(BrokerProcess::awaitServing);
        try (var view = new ClusterView(bootstrap("node1"))) {
            view.awaitNodes(3);
            view.create(
                    new NewTopic(TOPIC, PARTITIONS, (short) 3)
                            .configs(Map.of("min.insync.replicas", "2")));
            clusterId = TestClients.get(view.admin().describeCluster().clusterId());
        }
        produce("node1", TOPIC, 0, 30);
        assertThat(consume("node1", TOPIC, GROUP, 30)).isEqualTo(range(0, 30));
        produce("node1", TOPIC, 30, 60);
    }

    @AfterEach
    void stopCluster() {
        machines.close();
    }

    @Test
    void twoOfThreeDisksAreLost() throws Exception {
        var commands = DocumentedMachines.commandsOf("Recover from one node");
        var open = producer("node1", Map.of("transactional.id", "payments"));
        open.initTransactions();
        open.beginTransaction();
        open.send(new ProducerRecord<>(TOPIC, 0, null, "-1")).get();
        nodes.get(1).kill();
        nodes.get(2).kill();
        open.close(Duration.ZERO);
        machines.moveDisk("node2", "copy2");
        machines.moveDisk("node3", "copy3");
        assertThat(
                        machines.run("node1", "moldau recover --data /var/lib/moldau --yes", "")
                                .output())
                .contains("stop the node first");
        nodes.getFirst().kill();
        checkThatTheSurvivorNamesTheRemedy();

        assertThat(succeed("node1", commands.pop(), ""))
                .contains("What may be lost", "1 open transaction(s)", "Nothing was changed");
        assertThat(machines.run("node1", commands.peek(), "").output()).contains("Not confirmed");
        assertThat(succeed("node1", commands.pop(), "recover\n")).contains("Replace node(s) 2, 3");
        machines.start(commands.pop(), "node1");
        List.of(machines.launch("new2", commands.pop()), machines.launch("new3", commands.pop()))
                .forEach(BrokerProcess::awaitServing);

        assertThat(commands).isEmpty();
        checkCluster("new2");
        try (var next = producer("new3", Map.of("transactional.id", "payments"))) {
            next.initTransactions();
            next.beginTransaction();
            next.send(new ProducerRecord<>(TOPIC, 0, null, "90")).get();
            next.commitTransaction();
        }
        // Together, the two former nodes would be a majority of the former quorum.
        for (var former :
                List.of(
                        machines.launch("copy2", START),
                        machines.launch("copy3", "moldau start --data /var/lib/moldau"))) {
            await().atMost(TIMEOUT).until(() -> !former.isAlive());
            assertThat(former.exitStatus()).isIn(5, 6);
            assertThat(former.logText()).contains("was recovered without this node");
        }
        assertThat(consume("node1", TOPIC, "audit", 91)).isEqualTo(range(0, 91));
    }

    private void checkThatTheSurvivorNamesTheRemedy() throws Exception {
        var survivor = machines.launch("node1", START);
        await().atMost(TIMEOUT).until(() -> survivor.logText().contains("run moldau recover"));
        var tool = machines.run("node1", "moldau topics list", "");
        assertThat(tool.status()).isEqualTo(1);
        assertThat(tool.output())
                .contains(
                        "it needs 2 of its 3 voters",
                        "node 2 at",
                        "node 3 at",
                        "run moldau recover");
        survivor.stop();
    }

    @Test
    void allNodesStartOnNewAddresses() throws Exception {
        var commands = DocumentedMachines.commandsOf("Start on new addresses");
        nodes.forEach(BrokerProcess::stop);
        machines.moveDisk("node1", "new2");
        machines.moveDisk("node2", "new3");
        machines.moveDisk("node3", "new1");

        machines.start(commands.pop(), "new1", "new2", "new3");

        assertThat(commands).isEmpty();
        checkCluster("new1");
    }

    @Test
    void anotherNodeRejoinsWithItsRecords() throws Exception {
        var commands = DocumentedMachines.commandsOf("Keep the records of other nodes");
        try (var view = new ClusterView(bootstrap("node1"))) {
            view.create(
                    new NewTopic(
                            "elsewhere",
                            Map.of(0, List.of(3, 2), 1, List.of(2, 3), 2, List.of(3, 2))));
        }
        produce("node1", "elsewhere", 0, 10);
        nodes.forEach(BrokerProcess::kill);
        machines.moveDisk("node3", "lost");

        succeed("node1", commands.pop(), "recover\n");
        machines.start(commands.pop(), "node1");
        // It has the address of node 3, and registers before the node that has the records.
        machines.start("moldau start --data /var/lib/moldau --join node1:9094", "node3");
        succeed("node2", commands.pop(), "recover\n");
        machines.start(commands.pop(), "node2");

        assertThat(commands).isEmpty();
        checkCluster("node2");
        assertThat(consume("node1", "elsewhere", "audit", 10)).isEqualTo(range(0, 10));
    }

    /// Checks that nodes 1 to 3 vote and replicate, that the group resumes, and that no record is
    /// missing.
    private void checkCluster(String host) throws Exception {
        try (var view = new ClusterView(bootstrap(host))) {
            view.awaitNodes(3);
            view.awaitFullIsr(TOPIC);
            assertThat(TestClients.get(view.admin().describeCluster().clusterId()))
                    .isEqualTo(clusterId);
            await().atMost(TIMEOUT)
                    .untilAsserted(() ->
                            assertThat(
                                            TestClients.get(
                                                            view.admin()
                                                                    .describeMetadataQuorum()
                                                                    .quorumInfo())
                                                    .voters())
                                    .extracting(voter -> voter.replicaId())
                                    .containsExactlyInAnyOrder(1, 2, 3));
        }
        produce(host, TOPIC, 60, 90);
        assertThat(consume(host, TOPIC, GROUP, 60)).isEqualTo(range(30, 90));
        assertThat(consume(host, TOPIC, "from-start", 90)).isEqualTo(range(0, 90));
    }

    private String succeed(String host, String command, String input) throws Exception {
        var result = machines.run(host, command, input);
        assertThat(result.status()).as(result.output()).isZero();
        return result.output();
    }

    private String bootstrap(String host) {
        return machines.machine(host).bootstrap();
    }

    private static List<Integer> range(int from, int to) {
        return IntStream.range(from, to).boxed().toList();
    }

    private KafkaProducer<String, String> producer(String host, Map<String, Object> more) {
        var settings = new HashMap<>(more);
        settings.put("bootstrap.servers", bootstrap(host));
        return TestClients.of(settings).producer();
    }

    private void produce(String host, String topic, int from, int to) throws Exception {
        try (var producer = producer(host, Map.of())) {
            for (int value : range(from, to)) {
                producer.send(
                                new ProducerRecord<>(
                                        topic, value % PARTITIONS, null, Integer.toString(value)))
                        .get();
            }
        }
    }

    /// Consumes and commits at least `count` committed records, and returns their sorted values.
    private List<Integer> consume(String host, String topic, String group, int count) {
        var values = new ArrayList<Integer>();
        try (var consumer =
                TestClients.of(bootstrap(host))
                        .with(
                                Map.of(
                                        "group.id",
                                        group,
                                        "auto.offset.reset",
                                        "earliest",
                                        "isolation.level",
                                        "read_committed"))
                        .consumer()) {
            consumer.subscribe(List.of(topic));
            await().pollInSameThread()
                    .atMost(TIMEOUT)
                    .until(() -> {
                        consumer.poll(Duration.ofMillis(200))
                                .forEach(record -> values.add(Integer.valueOf(record.value())));
                        return values.size() >= count;
                    });
            consumer.commitSync();
        }
        return values.stream().sorted().toList();
    }
}

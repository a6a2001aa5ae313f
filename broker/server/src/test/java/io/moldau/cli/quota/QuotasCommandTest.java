package io.moldau.cli.quota;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.app.InProcessNodes;
import io.moldau.broker.app.TestNodes;
import io.moldau.cli.CommandResult;
import io.moldau.metadata.QuotaEntity;
import io.moldau.metadata.QuotaEntity.Name;
import io.moldau.metadata.QuotaKey;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Each test uses entities of its own.
class QuotasCommandTest {
    @TempDir static Path directory;
    private static InProcessNodes node;

    @BeforeAll
    static void start() {
        node = TestNodes.standalone(directory);
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    private static CommandResult run(String line) {
        return CommandResult.of("quotas " + line + " -b " + node.bootstrap());
    }

    /// Returns the lines of the output, with one space between columns.
    private static List<String> lines(String line) {
        return run(line).assertSuccess().replaceAll(" +", " ").lines().toList();
    }

    private static Map<QuotaKey, Double> storedOfUser(String user) {
        return node.node(1).image().quotas().get(QuotaEntity.ofUser(new Name(user)));
    }

    @Test
    void setsSizesWithUnitsAndKeepsTheOtherQuotas() {
        lines("set --for-user billing producer_byte_rate=1MiB request_percentage=12.5");

        assertThat(lines("set --for-user billing producer_byte_rate=10MiB/s"))
                .containsExactly(
                        "Set producer_byte_rate of user billing to 10MiB/s on each node. It was 1MiB/s.");
        assertThat(storedOfUser("billing"))
                .isEqualTo(
                        Map.of(
                                QuotaKey.PRODUCER_BYTE_RATE, 10485760.0,
                                QuotaKey.REQUEST_PERCENTAGE, 12.5));
    }

    @Test
    void listsTheEntitiesThatHaveAComponent() {
        lines("set --for-user shop --for-default-client-id consumer_byte_rate=20MiB");
        lines("set --for-user shop request_percentage=50");
        lines("set --for-user other request_percentage=60");

        assertThat(lines("list --for-user shop"))
                .containsExactly(
                        "USER CLIENT-ID IP QUOTA LIMIT",
                        "shop <default> - consumer_byte_rate 20MiB/s",
                        "shop - - request_percentage 50%");
        assertThat(lines("list --for-user shop --for-default-client-id --format json"))
                .containsExactly(
                        "[{\"user\":\"shop\",\"clientId\":\"\",\"ip\":null,\"quota\":\"consumer_byte_rate\",\"limit\":20971520}]");
        assertThat(lines("list")).contains("other - - request_percentage 60%");
    }

    @Test
    void deletesNamedQuotasOrAllOfExactlyOneEntity() {
        lines("set --for-user old producer_byte_rate=1 consumer_byte_rate=2 request_percentage=3");
        lines("set --for-user old --for-client-id kept producer_byte_rate=4");

        assertThat(lines("delete --for-user old consumer_byte_rate"))
                .containsExactly("Deleted consumer_byte_rate of user old. It was 2/s.");
        assertThat(run("delete --for-user old producer_byte_rate consumer_byte_rate").text())
                .contains("There is no consumer_byte_rate of user old, so nothing was deleted.");
        assertThat(lines("delete --for-user old")).hasSize(2);
        assertThat(lines("list --for-user old"))
                .containsExactly(
                        "USER CLIENT-ID IP QUOTA LIMIT", "old kept - producer_byte_rate 4/s");
    }

    @Test
    void explainsWhichQuotaAppliesAndWhoSharesIt() {
        lines("set --for-user ann producer_byte_rate=1MiB");
        lines("set --for-client-id app producer_byte_rate=2MiB consumer_byte_rate=3MiB");
        lines("set --for-default-user --for-client-id app consumer_byte_rate=4MiB");

        assertThat(lines("explain --for-user ann --for-client-id app"))
                .containsExactly(
                        "QUOTA LIMIT USER CLIENT-ID IP SHARED-BY OVERRIDES",
                        "producer_byte_rate 1MiB/s ann - - user 2MiB/s of client ID app",
                        "consumer_byte_rate 4MiB/s <default> app - user and client id 3MiB/s of client ID app",
                        "request_percentage unlimited - - - - -",
                        "controller_mutation_rate unlimited - - - - -");
        assertThat(lines("explain --for-client-id app"))
                .contains(
                        "producer_byte_rate 2MiB/s - app - client id -",
                        "This is for a client that does not log in. Name a user with --for-user.");
    }

    @Test
    void anAddressHasOneQuotaInAnySpelling() {
        lines("set --for-default-ip connection_creation_rate=100000");
        lines("set --for-ip 2001:db8::1 connection_creation_rate=5");
        lines("set --for-ip 2001:db8:0:0:0:0:0:1 connection_creation_rate=6");

        assertThat(lines("explain --for-ip 2001:DB8::1 --format json"))
                .containsExactly(
                        "[{\"quota\":\"connection_creation_rate\",\"limit\":6,\"user\":null,\"clientId\":null,\"ip\":\"2001:db8::1\",\"sharedBy\":\"address\",\"overrides\":[\"100000/s of IP <default>\"]}]");
        assertThat(lines("delete --for-ip 2001:0db8::1")).hasSize(1);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "set producer_byte_rate=1 | Say whose quota this is",
                "set --for-user= producer_byte_rate=1 | use --for-default-user",
                "set --for-user <default> producer_byte_rate=1 | use --for-default-user",
                "set --for-user a --for-default-user producer_byte_rate=1 | Use either",
                "set --for-user User:a producer_byte_rate=1 | Write 'a'",
                "set --for-user a producer_byte_rate=10MB | a power of 1000 or of 1024",
                "set --for-user * producer_byte_rate=1 | A quota has no wildcard",
                "set --for-user a producer_rate=1 | There is no quota producer_rate",
                "set --for-user a request_percentage=1 producer_byte_rate=0 | greater than 0",
                "set --for-user a connection_creation_rate=1 | only for an IP",
                "set --for-user a --for-ip 127.0.0.9 connection_creation_rate=1 | cannot also name",
                "set --for-ip localhost connection_creation_rate=1 | not a valid IP address",
                "delete --for-user a | There is no quota of user a",
                "explain | Describe the client",
                "explain --for-ip localhost | not an IP address"
            })
    void rejectsAMistakeAndChangesNothing(String line, String message) {
        var before = node.node(1).image().quotas();

        var result = run(line);

        assertThat(result.status()).isNotZero();
        assertThat(result.text()).contains(message);
        assertThat(node.node(1).image().quotas()).isEqualTo(before);
    }
}

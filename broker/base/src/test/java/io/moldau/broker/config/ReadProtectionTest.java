package io.moldau.broker.config;

import static org.apache.kafka.common.acl.AclPermissionType.ALLOW;
import static org.apache.kafka.common.acl.AclPermissionType.DENY;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.acl.AclEvaluator;
import io.moldau.broker.acl.AuthorizationRequest;
import io.moldau.broker.acl.Resource;
import io.moldau.metadata.Acls;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class ReadProtectionTest {
    private static final List<String> TOPICS = List.of("orders", "payments");

    private static AclBinding acl(AclPermissionType type, String user, String host, String topic) {
        return acl(type, AclOperation.READ, user, host, topic);
    }

    private static AclBinding acl(
            AclPermissionType type,
            AclOperation operation,
            String user,
            String host,
            String topic) {
        return new AclBinding(
                new ResourcePattern(ResourceType.TOPIC, topic, PatternType.LITERAL),
                new AccessControlEntry("User:" + user, host, operation, type));
    }

    private static ReadProtection with(Acls acls) {
        return new ReadProtection(true, acls, false);
    }

    @Test
    void aWiderRangeWithTheSameFirstAddressIsAnExposure() {
        var narrow = with(Acls.EMPTY.plus(acl(ALLOW, "ana", "10.0.0.0/24", "orders")));
        var wide = with(Acls.EMPTY.plus(acl(ALLOW, "ana", "10.0.0.0/8", "orders")));

        assertThat(wide.exposureOf(TOPICS, narrow))
                .contains("User:ana from 10.0.0.0/8 could read orders");
        assertThat(narrow.exposureOf(TOPICS, wide)).isEmpty();
    }

    @Test
    @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void comparesTenThousandTopicsAndAcls() {
        var acls = Acls.EMPTY;
        var topics = new ArrayList<String>();
        for (int i = 0; i < 10_000; i++) {
            topics.add("topic-" + i);
            var host = "10.0.0." + i % 100;
            acls = acls.plus(acl(ALLOW, "user-" + i, host, i < 500 ? "*" : topics.getLast()));
        }
        var copy = with(acls.plus(acl(ALLOW, "eve", "*", topics.getLast())));

        assertThat(copy.exposureOf(topics, with(acls))).contains("User:eve could read topic-9999");
    }

    @Test
    void agreesWithTheAuthorizerForEachClient() {
        var random = new Random(1);
        for (int i = 0; i < 3_000; i++) {
            var shared = plusRandom(Acls.EMPTY, random);
            var original =
                    new ReadProtection(true, plusRandom(shared, random), random.nextBoolean());
            var copy = new ReadProtection(true, plusRandom(shared, random), random.nextBoolean());
            boolean isExposed = false;
            for (var topic : TOPICS) {
                for (var user : List.of("User:ana", "User:edu", "User:other")) {
                    for (var host : List.of("10.0.0.0", "10.0.0.1", "10.1.0.0", "192.0.2.1")) {
                        var read =
                                new AuthorizationRequest(
                                        user, host, AclOperation.READ, Resource.topic(topic));
                        isExposed |= allows(copy, read) && !allows(original, read);
                    }
                }
            }

            assertThat(copy.exposureOf(TOPICS, original).isPresent())
                    .as("case %s", i)
                    .isEqualTo(isExposed);
        }
    }

    private static boolean allows(ReadProtection cluster, AuthorizationRequest read) {
        return new AclEvaluator(cluster.acls(), cluster.allowsIfNoAcl()).evaluate(read).isAllowed();
    }

    private static Acls plusRandom(Acls acls, Random random) {
        var all = acls;
        for (int count = random.nextInt(3); count > 0; count--) {
            all =
                    all.plus(
                            acl(
                                    oneOf(List.of(ALLOW, DENY), random),
                                    oneOf(
                                            List.of(
                                                    AclOperation.READ,
                                                    AclOperation.ALL,
                                                    AclOperation.WRITE),
                                            random),
                                    oneOf(List.of("ana", "edu", "*"), random),
                                    oneOf(
                                            List.of("*", "10.0.0.0", "10.0.0.0/24", "10.0.0.0/8"),
                                            random),
                                    oneOf(List.of("orders", "payments", "*"), random)));
        }
        return all;
    }

    private static <T> T oneOf(List<T> values, Random random) {
        return values.get(random.nextInt(values.size()));
    }
}

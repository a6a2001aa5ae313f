package io.moldau.chaos.differential;

import static org.awaitility.Awaitility.await;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.CreateDelegationTokenOptions;
import org.apache.kafka.clients.admin.DescribeDelegationTokenOptions;
import org.apache.kafka.clients.admin.ExpireDelegationTokenOptions;
import org.apache.kafka.clients.admin.RenewDelegationTokenOptions;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.token.delegation.DelegationToken;
import org.apache.kafka.common.security.token.delegation.TokenInformation;

/// Runs delegation token operations as owners, renewers, requesters and unrelated users, and
/// records one result line for each. Each user's password is the user's name.
final class TokenAnswers implements AutoCloseable {
    static final String USERS =
            "org.apache.kafka.common.security.plain.PlainLoginModule required"
                    + " user_ann=\"ann\" user_bob=\"bob\" user_cid=\"cid\" user_root=\"root\";";

    private static final long MINUTE_MS = 60_000;

    private final String open;
    private final String asking;
    private final Map<String, Admin> users = new HashMap<>();
    private final Map<String, DelegationToken> tokens = new HashMap<>();
    private final List<String> answers = new ArrayList<>();

    /// @param open the port of a PLAINTEXT listener
    /// @param asking the port of a SASL_PLAINTEXT listener
    private TokenAnswers(int open, int asking) {
        this.open = "127.0.0.1:" + open;
        this.asking = "127.0.0.1:" + asking;
    }

    static List<String> of(int open, int asking) {
        try (var script = new TokenAnswers(open, asking)) {
            script.creations();
            script.allow("ann", AclOperation.CREATE_TOKENS, ResourceType.USER, "User:bob");
            script.create("ann", "for bob by ann", options(-1).owner(user("bob")));
            script.awaitTokens();
            script.renewals();
            script.descriptions();
            script.allow("cid", AclOperation.DESCRIBE_TOKENS, ResourceType.USER, "User:bob");
            script.describe("cid", null);
            script.logins();
            script.expirations();
            return List.copyOf(script.answers);
        }
    }

    @Override
    public void close() {
        users.values().forEach(Admin::close);
    }

    private void creations() {
        create("ann", "plain", new CreateDelegationTokenOptions());
        create("ann", "renewable", options(10 * MINUTE_MS).renewers(List.of(user("bob"))));
        create("ann", "default lifetime", options(-1));
        create("ann", "zero lifetime", options(0));
        create("ann", "ten-year lifetime", options(TimeUnit.DAYS.toMillis(3_650)));
        create(
                "ann",
                "group renewer",
                options(-1).renewers(List.of(new KafkaPrincipal("Group", "g"))));
        create("ann", "for bob without an ACL", options(-1).owner(user("bob")));
        create("root", "for bob by root", options(-1).owner(user("bob")).renewers(List.of(user("cid"))));
        create("root", "group owner", options(-1).owner(new KafkaPrincipal("Group", "g")));
        create("", "anonymous owner", options(-1));
        create("ann", "1 ms lifetime", options(1).renewers(List.of(user("bob"))));
    }

    /// Waits until all tokens are visible. Kafka's brokers apply tokens and ACLs shortly after the
    /// controller has responded.
    private void awaitTokens() {
        await().until(() ->
                as("root").describeDelegationToken().delegationTokens().get().size()
                        == tokens.size());
    }

    private void allow(String who, AclOperation operation, ResourceType type, String name) {
        var rule =
                new AclBinding(
                        new ResourcePattern(type, name, PatternType.LITERAL),
                        new AccessControlEntry(
                                "User:" + who, "*", operation, AclPermissionType.ALLOW));
        var root = as("root");
        root.createAcls(List.of(rule));
        await().until(() -> root.describeAcls(AclBindingFilter.ANY).values().get().contains(rule));
    }

    private static CreateDelegationTokenOptions options(long maxLifetimeMs) {
        return new CreateDelegationTokenOptions().maxLifetimeMs(maxLifetimeMs);
    }

    private static KafkaPrincipal user(String name) {
        return new KafkaPrincipal(KafkaPrincipal.USER_TYPE, name);
    }

    private void create(String who, String name, CreateDelegationTokenOptions options) {
        note(
                who + " creates the token " + name,
                () -> {
                    var token = as(who).createDelegationToken(options).delegationToken().get();
                    tokens.put(name, token);
                    return told(token.tokenInfo());
                });
    }

    private void renewals() {
        for (var who : List.of("ann", "bob", "cid", "root", "")) {
            renew(who, "renewable", MINUTE_MS);
            renew(who, "for bob by root", MINUTE_MS);
            renew(who, "for bob by ann", MINUTE_MS);
        }
        renew("ann", "renewable", -1);
        renew("ann", "renewable", 0);
        renew("ann", "renewable", TimeUnit.DAYS.toMillis(3_650));
        note(
                "ann renews an unknown token",
                () -> {
                    var unknown = "no such key".getBytes(StandardCharsets.UTF_8);
                    return as("ann").renewDelegationToken(unknown).expiryTimestamp().get();
                });
    }

    private void renew(String who, String name, long periodMs) {
        note(
                "%s renews %s for %s ms".formatted(who, name, periodMs),
                () ->
                        fromNow(
                                as(who).renewDelegationToken(
                                                tokens.get(name).hmac(),
                                                new RenewDelegationTokenOptions()
                                                        .renewTimePeriodMs(periodMs))
                                        .expiryTimestamp()
                                        .get()));
    }

    private void descriptions() {
        for (var who : List.of("ann", "bob", "cid", "root", "")) {
            describe(who, null);
            describe(who, List.of(user("bob")));
            describe(who, List.of(user("ann"), user("cid")));
            describe(who, List.of());
        }
    }

    private void describe(String who, List<KafkaPrincipal> owners) {
        note(
                "%s describes %s".formatted(who, owners),
                () ->
                        as(who)
                                .describeDelegationToken(
                                        new DescribeDelegationTokenOptions().owners(owners))
                                .delegationTokens()
                                .get()
                                .stream()
                                .map(token ->
                                        nameOf(token) + " " + token.tokenInfo().renewersAsString())
                                .collect(Collectors.toCollection(TreeSet::new)));
    }

    private String nameOf(DelegationToken token) {
        return tokens.entrySet().stream()
                .filter(known -> Arrays.equals(known.getValue().hmac(), token.hmac()))
                .map(Map.Entry::getKey)
                .findFirst()
                .orElse("unknown token");
    }

    private void logins() {
        for (var mechanism : List.of("SCRAM-SHA-256", "SCRAM-SHA-512")) {
            var token = tokens.get("renewable");
            var id = token.tokenInfo().tokenId();
            var key = token.hmacAsBase64String();
            logIn("with the token", mechanism, id, key, true);
            logIn("with a wrong HMAC", mechanism, id, "wrong", true);
            logIn("with an unknown token id", mechanism, "no-such-token", key, true);
            logIn("with the token but without tokenauth", mechanism, id, key, false);
        }
    }

    /// A client that authenticated with a token has the owner's permissions, but may not send token
    /// requests.
    private void logIn(String how, String mechanism, String name, String password, boolean token) {
        var jaas =
                "org.apache.kafka.common.security.scram.ScramLoginModule required username=\"%s\" password=\"%s\" tokenauth=\"%s\";"
                        .formatted(name, password, token);
        try (var admin = admin(mechanism, jaas)) {
            note(
                    "%s %s".formatted(mechanism, how),
                    () -> admin.describeCluster().nodes().get().size());
            if (how.equals("with the token")) {
                note(
                        "the token's client creates a token",
                        () -> admin.createDelegationToken().delegationToken().get());
                note(
                        "the token's client renews the token",
                        () ->
                                admin.renewDelegationToken(tokens.get("renewable").hmac())
                                        .expiryTimestamp()
                                        .get());
                note(
                        "the token's client describes tokens",
                        () -> admin.describeDelegationToken().delegationTokens().get());
            }
        }
    }

    private void expirations() {
        for (var who : List.of("cid", "ann", "bob")) {
            renew(who, "1 ms lifetime", MINUTE_MS);
            expire(who, "1 ms lifetime", MINUTE_MS);
        }
        expire("cid", "1 ms lifetime", -1);
        var gone = tokens.get("renewable");
        expire("cid", "renewable", MINUTE_MS);
        expire("", "renewable", MINUTE_MS);
        expire("bob", "renewable", MINUTE_MS);
        expire("ann", "renewable", TimeUnit.DAYS.toMillis(3_650));
        expire("cid", "renewable", -1);
        expire("bob", "renewable", -1);
        tokens.remove("renewable", gone);
        awaitTokens();
        tokens.put("renewable", gone);
        expire("ann", "renewable", -1);
        renew("ann", "renewable", MINUTE_MS);
        expire("root", "for bob by root", -1);
        describe("ann", null);
    }

    private void expire(String who, String name, long periodMs) {
        note(
                "%s expires %s in %s ms".formatted(who, name, periodMs),
                () ->
                        fromNow(
                                as(who).expireDelegationToken(
                                                tokens.get(name).hmac(),
                                                new ExpireDelegationTokenOptions()
                                                        .expiryTimePeriodMs(periodMs))
                                        .expiryTimestamp()
                                        .get()));
    }

    private static String told(TokenInformation token) {
        return "owner %s, requester %s, renewers %s, expires after %s ms, maximum lifetime %s ms"
                .formatted(
                        token.owner(),
                        token.tokenRequester(),
                        token.renewersAsString(),
                        token.expiryTimestamp() - token.issueTimestamp(),
                        token.maxTimestamp() - token.issueTimestamp());
    }

    private static String fromNow(long timestampMs) {
        return "in about %s minutes"
                .formatted(
                        Math.round(
                                (timestampMs - System.currentTimeMillis()) / (double) MINUTE_MS));
    }

    private void note(String step, Callable<Object> answer) {
        try {
            answers.add(step + ": " + answer.call());
        } catch (ExecutionException refused) {
            answers.add(step + ": " + refused.getCause().getClass().getSimpleName());
        } catch (Exception broken) {
            throw new IllegalStateException(step, broken);
        }
    }

    /// @param user empty for the anonymous principal
    private Admin as(String user) {
        return users.computeIfAbsent(
                user,
                name ->
                        name.isEmpty()
                                ? Admin.create(Map.of("bootstrap.servers", open))
                                : admin(
                                        "PLAIN",
                                        "org.apache.kafka.common.security.plain.PlainLoginModule required username=\"%s\" password=\"%s\";"
                                                .formatted(name, name)));
    }

    private Admin admin(String mechanism, String jaas) {
        return Admin.create(
                Map.of(
                        "bootstrap.servers", asking,
                        "security.protocol", "SASL_PLAINTEXT",
                        "sasl.mechanism", mechanism,
                        "sasl.jaas.config", jaas));
    }
}

package io.moldau.broker.admin.resource;

import io.moldau.broker.acl.NameSpelling;
import io.moldau.broker.acl.Resource;
import io.moldau.broker.acl.UserAcls;
import io.moldau.broker.admin.cluster.ApiCall;
import io.moldau.broker.admin.model.AccessModel.CredentialCheck;
import io.moldau.broker.admin.model.AccessModel.CredentialChecks;
import io.moldau.broker.admin.model.AccessModel.CredentialMatch;
import io.moldau.broker.admin.model.AccessModel.CredentialMatches;
import io.moldau.broker.admin.model.AccessModel.SetPasswordRequest;
import io.moldau.broker.admin.model.AccessModel.UserRequest;
import io.moldau.broker.admin.model.AccessModel.UserSummary;
import io.moldau.broker.admin.model.Page;
import io.moldau.broker.admin.model.PageQuery;
import io.moldau.broker.admin.route.ApiException;
import io.moldau.broker.admin.route.ApiRoutes;
import io.moldau.broker.api.security.SaltedPasswords;
import io.moldau.broker.config.BrokerConfig;
import io.moldau.broker.config.definition.AccessSettings;
import io.moldau.metadata.Outcome;
import io.moldau.metadata.SaltedCredential;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData.ScramCredentialDeletion;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData.ScramCredentialUpsertion;
import org.apache.kafka.common.message.AlterUserScramCredentialsResponseData;
import org.apache.kafka.common.protocol.Errors;

/// The SCRAM users.
final class UserResource {
    private static final List<ScramMechanism> MECHANISMS =
            List.of(ScramMechanism.SCRAM_SHA_256, ScramMechanism.SCRAM_SHA_512);

    private UserResource() {}

    static void register(ApiHandlers handlers, Supplier<BrokerConfig> settings) {
        handlers.on(ApiRoutes.USERS, UserResource::list);
        handlers.onChange(ApiRoutes.SET_PASSWORD, UserResource::setPassword);
        handlers.on(ApiRoutes.CHECK_CREDENTIALS, UserResource::check);
        handlers.onChange(
                ApiRoutes.DELETE_USER, (call, request) -> delete(call, request, settings.get()));
    }

    private static Page<UserSummary> list(ApiCall call, PageQuery query) {
        var users = new ArrayList<UserSummary>();
        for (var user : call.image().users().values()) {
            var mechanisms =
                    user.credentials().keySet().stream().map(ScramMechanism::mechanismName);
            users.add(new UserSummary(user.name(), mechanisms.sorted().toList(), user.admin()));
        }
        return Pages.of(UserSummary.class, users, query, Comparator.comparing(UserSummary::name));
    }

    /// Only a caller that may replace a password may test it. The caller derives the keys, so the
    /// node neither sees a password nor spends time on one.
    private static CredentialMatches check(ApiCall call, CredentialChecks request) {
        var checks = request.credentials();
        if (checks.size() > CredentialChecks.ITEMS_MAX
                || checks.stream()
                                .map(each -> List.of(each.user(), each.mechanism()))
                                .distinct()
                                .count()
                        < checks.size()) {
            throw ApiException.invalid(
                    "A request can name at most %s credentials, each once."
                            .formatted(CredentialChecks.ITEMS_MAX));
        }
        var base64 = Base64.getEncoder();
        var matches = new ArrayList<CredentialMatch>();
        for (var check : checks) {
            var user = call.image().user(check.user());
            var stored =
                    user == null
                            ? null
                            : user.credentials()
                                    .get(ScramMechanism.fromMechanismName(check.mechanism()));
            if (stored != null) {
                var expected =
                        Objects.requireNonNullElse(check.storedKey(), "")
                                .getBytes(StandardCharsets.UTF_8);
                matches.add(
                        new CredentialMatch(
                                check.user(),
                                check.mechanism(),
                                base64.encodeToString(stored.salt().toByteArray()),
                                stored.iterations(),
                                MessageDigest.isEqual(
                                        base64.encode(stored.storedKey().toByteArray()),
                                        expected)));
            }
        }
        call.cluster()
                .auditor()
                .onChange(
                        call.caller().actor(),
                        "CheckScramCredentials",
                        Resource.CLUSTER,
                        Map.of(
                                "users",
                                checks.stream().map(CredentialCheck::user).distinct().toList()),
                        CompletableFuture.completedFuture(new Outcome.Done()));
        return new CredentialMatches(matches);
    }

    private static void setPassword(ApiCall call, SetPasswordRequest request) {
        if (request.password().isEmpty()) {
            throw ApiException.invalid("The password must not be empty.");
        }
        if (call.image().user(request.user()) == null) {
            ApiException.rejectInvalid(NameSpelling.scramUserProblem(request.user()));
        }
        var user = request.keepMechanisms() ? call.image().user(request.user()) : null;
        var mechanisms = user == null ? MECHANISMS : user.credentials().keySet();
        var upsertions = mechanisms.stream().map(each -> upsertion(request, each)).toList();
        send(call, new AlterUserScramCredentialsRequestData().setUpsertions(upsertions));
    }

    private static ScramCredentialUpsertion upsertion(
            SetPasswordRequest request, ScramMechanism mechanism) {
        try {
            var formatter = SaltedPasswords.formatter(mechanism);
            var salt = formatter.secureRandomBytes();
            int iterations = SaltedCredential.ITERATIONS_DEFAULT;
            return new ScramCredentialUpsertion()
                    .setName(request.user())
                    .setMechanism(mechanism.type())
                    .setIterations(iterations)
                    .setSalt(salt)
                    .setSaltedPassword(
                            formatter.saltedPassword(request.password(), salt, iterations));
        } catch (GeneralSecurityException impossible) {
            throw new IllegalStateException(impossible);
        }
    }

    private static void delete(ApiCall call, UserRequest request, BrokerConfig settings) {
        var user = call.image().user(request.user());
        if (user == null) {
            throw ApiException.of(
                    Errors.RESOURCE_NOT_FOUND, "There is no user %s.".formatted(request.user()));
        }
        // One request, so that a rejected deletion leaves both credentials.
        var deletions = new ArrayList<ScramCredentialDeletion>();
        for (var mechanism : user.credentials().keySet()) {
            deletions.add(
                    new ScramCredentialDeletion()
                            .setName(user.name())
                            .setMechanism(mechanism.type()));
        }
        send(call, new AlterUserScramCredentialsRequestData().setDeletions(deletions));
        if (!request.keepAcls()
                && settings.hasAuthorizer()
                && !settings.getBoolean(AccessSettings.ALLOW_EVERYONE_IF_NO_ACL_FOUND)) {
            UserAcls.allowing(user.name()).ifPresent(acls -> deleteAcls(call, acls));
        }
    }

    /// An admin user that has deleted itself may no longer do this, but usually has no ACLs.
    private static void deleteAcls(ApiCall call, AclBindingFilter acls) {
        try {
            AclResource.deleteAll(call, acls);
        } catch (ApiException failed) {
            if (call.image().acls().sorted().stream().anyMatch(acls::matches)) {
                throw new ApiException(
                        failed.status(),
                        failed.error().code(),
                        "The user is deleted, but its ACLs remain for a later user of that name: "
                                + failed.getMessage());
            }
        }
    }

    private static void send(ApiCall call, AlterUserScramCredentialsRequestData request) {
        var result =
                call.send(request, 0, AlterUserScramCredentialsResponseData.class)
                        .results()
                        .getFirst();
        ApiException.check(result.errorCode(), result.errorMessage());
    }
}

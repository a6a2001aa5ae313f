package io.moldau.broker.api.security;

import io.moldau.broker.acl.AclValidation;
import io.moldau.broker.api.Futures;
import io.moldau.broker.api.MetadataAccess;
import io.moldau.broker.api.RequestContext;
import io.moldau.metadata.MetadataCommand.CreateAcl;
import io.moldau.metadata.MetadataCommand.DeleteAcl;
import io.moldau.metadata.Outcome;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.server.authorizer.AclCreateResult;
import org.apache.kafka.server.authorizer.AclDeleteResult;
import org.apache.kafka.server.authorizer.AclDeleteResult.AclBindingDeleteResult;
import org.jspecify.annotations.Nullable;

/// The ACLs of the built-in authorizer, which are stored in the cluster metadata. A change is
/// acknowledged when every live node enforces it.
public record MetadataAclStore(MetadataAccess metadata, boolean isEnforced, AccessChanges changes)
        implements AclStore {
    /// Overlapping filters each delete and report the same ACL. This limits how far the matches of
    /// one request may exceed the number of ACLs.
    private static final int REPEATED_MATCHES_MAX = 10_000;

    public MetadataAclStore(MetadataAccess metadata, boolean isEnforced) {
        this(metadata, isEnforced, (_, change) -> metadata.submitAndPropagate(change));
    }

    MetadataAclStore changingWith(AccessChanges other) {
        return new MetadataAclStore(metadata, isEnforced, other);
    }

    @Override
    public CompletableFuture<List<AclBinding>> describe(AclBindingFilter filter) {
        return CompletableFuture.completedFuture(matching(filter));
    }

    private List<AclBinding> matching(AclBindingFilter filter) {
        return metadata.image().acls().sorted().stream().filter(filter::matches).toList();
    }

    @Override
    public CompletableFuture<List<AclCreateResult>> create(
            RequestContext client, List<AclBinding> acls) {
        return Futures.inOrder(acls.stream().map(acl -> createOne(client, acl)).toList());
    }

    private CompletableFuture<AclCreateResult> createOne(RequestContext client, AclBinding acl) {
        return AclValidation.problem(acl)
                .<ApiException>map(InvalidRequestException::new)
                .map(CompletableFuture::completedFuture)
                .orElseGet(() -> errorOf(changes.submit(client, new CreateAcl(acl))))
                .thenApply(AclCreateResult::new);
    }

    @Override
    public CompletableFuture<List<AclDeleteResult>> delete(
            RequestContext client, List<AclBindingFilter> filters) {
        return Futures.offloadIfMany(client, filters.size(), () -> deleteAll(client, filters));
    }

    private CompletableFuture<List<AclDeleteResult>> deleteAll(
            RequestContext client, List<AclBindingFilter> filters) {
        var acls = metadata.image().acls().sorted();
        var byName = acls.stream().collect(Collectors.groupingBy(acl -> acl.pattern().name()));
        var byPrincipal =
                acls.stream().collect(Collectors.groupingBy(acl -> acl.entry().principal()));
        var matches = new ArrayList<List<AclBinding>>();
        long total = 0;
        for (var filter : filters) {
            var name = filter.patternFilter().name();
            var principal = filter.entryFilter().principal();
            var candidates =
                    principal == null ? acls : byPrincipal.getOrDefault(principal, List.of());
            if (name != null && filter.patternFilter().patternType() != PatternType.MATCH) {
                var named = byName.getOrDefault(name, List.of());
                candidates = named.size() < candidates.size() ? named : candidates;
            }
            matches.add(candidates.stream().filter(filter::matches).toList());
            total += matches.getLast().size();
            if (total > (long) acls.size() + REPEATED_MATCHES_MAX) {
                var rejected =
                        new AclDeleteResult(
                                Errors.POLICY_VIOLATION.exception(
                                        "The filters match the same ACLs too many times."));
                return CompletableFuture.completedFuture(
                        Collections.nCopies(filters.size(), rejected));
            }
        }
        return Futures.inOrder(matches.stream().map(each -> deleteMatching(client, each)).toList());
    }

    private CompletableFuture<AclDeleteResult> deleteMatching(
            RequestContext client, List<AclBinding> acls) {
        return Futures.inOrder(acls.stream().map(acl -> deleteOne(client, acl)).toList())
                .thenApply(AclDeleteResult::new);
    }

    private CompletableFuture<AclBindingDeleteResult> deleteOne(
            RequestContext client, AclBinding acl) {
        return errorOf(changes.submit(client, new DeleteAcl(acl)))
                .thenApply(error -> new AclBindingDeleteResult(acl, error));
    }

    /// @return the error, or null
    private static CompletableFuture<@Nullable ApiException> errorOf(
            CompletableFuture<Outcome> submitted) {
        return submitted.thenApply(outcome ->
                outcome instanceof Outcome.Rejected(var error, var message)
                        ? error.exception(message)
                        : null);
    }
}

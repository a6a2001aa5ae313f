package io.moldau.broker.admin;

import io.moldau.broker.admin.route.ApiException;
import io.moldau.broker.admin.route.NameFilter;
import java.util.Collection;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.ResourceType;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The names that the client of a public route may see: none, unless it has valid credentials.
///
/// The result of a probe must not depend on them. They are therefore verified only if the response
/// has a name, at most once, and on another thread. If the login and the authorizer together take
/// longer than [#WAIT_MS_MAX], the remaining names are hidden. Not thread-safe.
final class OptionalLogin implements NameFilter {
    private static final Logger LOGGER = LoggerFactory.getLogger(OptionalLogin.class);

    /// Half of the default timeout of a Kubernetes probe.
    private static final long WAIT_MS_MAX = 500;

    private final Supplier<NameFilter> login;
    private final Semaphore threads;
    private long remainingNanos = TimeUnit.MILLISECONDS.toNanos(WAIT_MS_MAX);
    private @Nullable NameFilter user;

    /// @param login throws [ApiException] if the credentials are missing or not valid
    /// @param threads limits the checks of all requests, because a check can outlive its request
    OptionalLogin(Supplier<NameFilter> login, Semaphore threads) {
        this.login = login;
        this.threads = threads;
    }

    @Override
    public Set<String> permitted(
            AclOperation operation, ResourceType type, Collection<String> names) {
        if (names.isEmpty() || remainingNanos <= 0 || !threads.tryAcquire()) {
            return Set.of();
        }
        long startNanos = System.nanoTime();
        var permitted =
                CompletableFuture.supplyAsync(
                                () -> check(operation, type, names), Thread::startVirtualThread)
                        .handle((result, failure) -> {
                            threads.release();
                            logIfUnexpected(failure);
                            return result;
                        })
                        .copy() // A stage that has timed out would not run its function.
                        .completeOnTimeout(null, remainingNanos, TimeUnit.NANOSECONDS)
                        .join();
        if (permitted == null) {
            remainingNanos = 0;
            return Set.of();
        }
        remainingNanos -= System.nanoTime() - startNanos;
        return permitted;
    }

    private Set<String> check(AclOperation operation, ResourceType type, Collection<String> names) {
        if (user == null) {
            user = login.get();
        }
        return user.permitted(operation, type, names);
    }

    private static void logIfUnexpected(@Nullable Throwable failure) {
        if (failure != null && !(failure.getCause() instanceof ApiException)) {
            LOGGER.atError().setCause(failure).log("failed to authorize the client of a probe");
        }
    }
}

package io.moldau.broker.group.classic;

import io.moldau.broker.coordinator.CommandWriter;
import io.moldau.broker.coordinator.CoordinatorRuntime;
import io.moldau.broker.group.common.GroupEntry;
import java.util.concurrent.CompletableFuture;

/// A [Caller] that receives its response through a future.
public final class FutureCaller<A extends GroupResponse> implements Caller {
    private final Class<A> type;
    private final CompletableFuture<A> response = new CompletableFuture<>();

    public FutureCaller(Class<A> type) {
        this.type = type;
    }

    public CompletableFuture<A> response() {
        return response;
    }

    private void complete(GroupResponse result) {
        response.complete(type.cast(result));
    }

    /// Fails the request, so that the client retries later or at another coordinator.
    public void fail(Throwable cause) {
        response.completeExceptionally(cause);
    }

    /// Sends a response. One that fences the member is sent only after this node has confirmed that
    /// it is still the coordinator.
    public void respond(
            GroupResponse result, GroupEntry entry, CoordinatorRuntime<GroupEntry> runtime) {
        if (!result.fencesMember()) {
            complete(result);
            return;
        }
        CommandWriter.logFailure(
                entry,
                runtime.ifStillCoordinator(entry, result)
                        .handle((confirmed, failure) -> {
                            if (failure == null) {
                                complete(confirmed);
                            } else {
                                fail(GroupEntry.notCoordinator(entry.id()));
                            }
                            return null;
                        }));
    }
}

package io.moldau.broker.api.security;

import io.moldau.broker.api.Futures;
import io.moldau.broker.api.RequestContext;
import io.moldau.broker.api.RequestHandler;
import io.moldau.metadata.Outcome;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData;
import org.apache.kafka.common.message.AlterUserScramCredentialsResponseData;
import org.apache.kafka.common.message.AlterUserScramCredentialsResponseData.AlterUserScramCredentialsResult;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// `AlterUserScramCredentials`, API key 51, version 0 (KIP-554).
///
/// The response has one result per user. It is sent after every live node has applied the change,
/// so the user can then authenticate with any node.
public record AlterUserScramCredentialsHandler(AccessChanges changes)
        implements RequestHandler<
                AlterUserScramCredentialsRequestData, AlterUserScramCredentialsResponseData> {
    @Override
    public CompletableFuture<AlterUserScramCredentialsResponseData> handle(
            RequestContext context, AlterUserScramCredentialsRequestData request) {
        var results = new ArrayList<CompletableFuture<AlterUserScramCredentialsResult>>();
        for (var alteration : ScramAlteration.of(request)) {
            var rejection = alteration.rejection();
            var outcome =
                    rejection == null
                            ? changes.submit(context, alteration.command())
                            : CompletableFuture.<Outcome>completedFuture(rejection);
            results.add(outcome.thenApply(applied -> result(alteration.name(), applied)));
        }
        return Futures.inOrder(results)
                .thenApply(all -> new AlterUserScramCredentialsResponseData().setResults(all));
    }

    private static AlterUserScramCredentialsResult result(String name, Outcome outcome) {
        return outcome instanceof Outcome.Rejected(var error, var message)
                ? result(name, error, message)
                : result(name, Errors.NONE, null);
    }

    private static AlterUserScramCredentialsResult result(
            String name, Errors error, @Nullable String message) {
        return new AlterUserScramCredentialsResult()
                .setUser(name)
                .setErrorCode(error.code())
                .setErrorMessage(message);
    }

    @Override
    public AlterUserScramCredentialsResponseData errorResponse(
            AlterUserScramCredentialsRequestData request, Errors error, String message) {
        var names = new LinkedHashSet<String>();
        request.deletions().forEach(deletion -> names.add(deletion.name()));
        request.upsertions().forEach(upsertion -> names.add(upsertion.name()));
        return new AlterUserScramCredentialsResponseData()
                .setResults(names.stream().map(name -> result(name, error, message)).toList());
    }
}

package io.moldau.cli.apply;

import io.moldau.broker.records.registry.RegistryUnavailableException;
import io.moldau.broker.records.registry.SchemaLookupException;
import io.moldau.cli.common.CliErrors;
import io.moldau.cli.common.CliException;
import io.moldau.cli.common.ExitStatus;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.UnknownTopicIdException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.jspecify.annotations.NullMarked;

/// Separates the rejection of one entry, after which the others are still applied, from a failure
/// of the whole attempt.
@NullMarked
final class Rejections {
    private Rejections() {}

    interface Request {
        void run() throws Exception;
    }

    /// Returns the reason if the cluster rejects the request.
    ///
    /// @throws Exception if the cluster has not decided it
    static Optional<String> of(Request request) throws Exception {
        try {
            request.run();
            return Optional.empty();
        } catch (ExecutionException | CliException | SchemaLookupException failure) {
            var cause = CliErrors.unwrap(failure);
            boolean isUndecided =
                    (cause instanceof RetriableException
                                    && !(cause instanceof UnknownTopicOrPartitionException
                                            || cause instanceof UnknownTopicIdException))
                            || cause instanceof AuthenticationException
                            || cause instanceof RegistryUnavailableException
                            || (cause instanceof CliException invalid
                                    && invalid.exitStatus() == ExitStatus.USAGE);
            if (isUndecided) {
                throw failure;
            }
            return Optional.of(String.valueOf(CliErrors.toCliException(failure).getMessage()));
        }
    }
}

package io.moldau.chaos.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.chaos.check.LinearizabilityChecker.Result;
import io.moldau.chaos.check.TopicOperation.Request;
import io.moldau.chaos.check.TopicOperation.Response;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;

class LinearizabilityCheckerPropertyTest {
    private static final List<Request> REQUESTS = List.of(Request.values());

    /// The checker agrees with an exhaustive search of all orders.
    @Property(tries = 200)
    void agreesWithExhaustiveSearch(@ForAll long seed, @ForAll @IntRange(max = 6) int count) {
        // given
        var operations = operations(new Random(seed), count);

        // when
        var result = new LinearizabilityChecker(operations).check();

        // then
        boolean possible = existsOrder(operations, new ArrayList<>(), 0);
        assertThat(result).isEqualTo(possible ? Result.POSSIBLE : Result.IMPOSSIBLE);
    }

    private static List<TopicOperation> operations(Random random, int count) {
        var operations = new ArrayList<TopicOperation>();
        for (int i = 0; i < count; i++) {
            long start = random.nextInt(10);
            var request = REQUESTS.get(random.nextInt(REQUESTS.size()));
            var response = response(random, request);
            operations.add(
                    new TopicOperation(
                            request,
                            response,
                            random.nextInt(request == Request.DESCRIBE ? 0 : 1, 4),
                            start,
                            response == Response.UNKNOWN
                                    ? Long.MAX_VALUE
                                    : start + 1 + random.nextInt(5),
                            List.of()));
        }
        return operations;
    }

    private static Response response(Random random, Request request) {
        int which = random.nextInt(6);
        if (which == 0) {
            return Response.UNKNOWN;
        }
        if (which < 4 || request == Request.DESCRIBE) {
            return Response.SUCCESS;
        }
        return switch (request) {
            case CREATE -> Response.EXISTS;
            case CREATE_PARTITIONS ->
                    random.nextBoolean() ? Response.INVALID_PARTITIONS : Response.ABSENT;
            case DELETE, DESCRIBE -> Response.ABSENT;
        };
    }

    /// Tries every order of the operations that are not in `done`.
    private static boolean existsOrder(
            List<TopicOperation> operations, List<TopicOperation> done, int partitions) {
        var rest = operations.stream().filter(op -> !containsInstance(done, op)).toList();
        if (rest.stream().allMatch(TopicOperation::isOptional)) {
            return true;
        }
        for (var next : rest) {
            boolean tooLate = rest.stream().anyMatch(other -> other.endNanos() < next.startNanos());
            int after = next.applyTo(partitions);
            if (!tooLate && after != TopicOperation.IMPOSSIBLE) {
                var more = new ArrayList<>(done);
                more.add(next);
                if (existsOrder(operations, more, after)) {
                    return true;
                }
            }
        }
        return false;
    }

    /// Compares by identity, because two distinct operations may be equal.
    @SuppressWarnings("ReferenceEquality")
    private static boolean containsInstance(List<TopicOperation> done, TopicOperation operation) {
        return done.stream().anyMatch(other -> other == operation);
    }
}

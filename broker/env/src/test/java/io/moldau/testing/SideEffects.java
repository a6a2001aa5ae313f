package io.moldau.testing;

import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Finds the direct uses of clocks, threads, unseeded randomness and I/O, which would keep the
/// simulator from replaying a class from a seed. Logging is allowed.
final class SideEffects {
    private static final Pattern TYPES =
            anyOf(
                    "io.moldau.env.(?!ExponentialBackoff|Invariant|HostPort).*",
                    "(io.moldau.peer|io.netty|io.grpc|org.apache.ratis)\\..*",
                    "org.apache.kafka.common.utils.Timer?",
                    "java.time.(Clock|InstantSource)",
                    "java.lang.(Thread.*|Process.*|Runtime)",
                    "java.util.Timer",
                    "java.util.concurrent.(locks.*|CountDownLatch|CyclicBarrier|Phaser|Semaphore)",
                    "java.util.concurrent.\\w*(Executor|Thread|ForkJoin|Blocking)\\w*",
                    "java.security.SecureRandom",
                    "java.io.(File.*|RandomAccessFile|Console)",
                    "java.nio.(channels.*|file.File.*)",
                    "javax?.net\\..*");

    private static final Pattern MEMBERS =
            anyOf(
                    "java.lang.System.(?!arraycopy|lineSeparator).*",
                    "java.time.\\w+.now\\(.*",
                    "java.util.(Date|Random|SplittableRandom).<init>\\(\\)V",
                    "java.util.random.RandomGenerator.(getDefault|of)\\(.*",
                    "java.util.Collections.shuffle\\(Ljava/util/List;\\)V",
                    "(java.lang.(Strict)?Math|java.util.UUID|org.apache.kafka.common.Uuid).random.*",
                    "java.util.concurrent.Complet\\w+.(\\w+Async|\\w+Timeout)\\(.*",
                    "java[\\w.]+\\.(parallel\\w*|sleep|wait)\\(.*");

    private SideEffects() {}

    static List<String> of(ClassReferences type) {
        return Stream.concat(
                        type.types().stream().filter(TYPES.asMatchPredicate()),
                        type.members().stream()
                                .filter(MEMBERS.asMatchPredicate())
                                .map(member -> member.replaceFirst("\\(.*", "()")))
                .toList();
    }

    private static Pattern anyOf(String... alternatives) {
        return Pattern.compile(String.join("|", alternatives));
    }
}

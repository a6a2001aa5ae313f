package io.moldau.broker.admin.auth;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.admin.route.ApiException;
import io.moldau.env.Clock;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class LoginThrottleTest {
    private static final InetAddress CLIENT = InetAddress.ofLiteral("127.0.0.2");

    private final AtomicLong nowS = new AtomicLong();
    private final LoginThrottle throttle =
            new LoginThrottle(
                    new Clock() {
                        @Override
                        public long wallMs() {
                            return TimeUnit.SECONDS.toMillis(nowS.get());
                        }

                        @Override
                        public long monotonicNanos() {
                            return TimeUnit.SECONDS.toNanos(nowS.get());
                        }
                    });

    /// Returns the seconds to wait; 0 if the credentials were verified.
    private long attempt(InetAddress client, String user, boolean isCorrect) {
        try {
            throttle.attempt(client, user, () -> Optional.of(user).filter(_ -> isCorrect));
            return 0;
        } catch (ApiException throttled) {
            return throttled.retryAfterS();
        }
    }

    @Test
    void theWaitDoublesUpToAMinuteAndAlsoAppliesToTheCorrectPassword() {
        var waits = new ArrayList<Long>();

        for (int i = 0; i < 13; i++) {
            attempt(CLIENT, "edu", false);
            waits.add(i < 4 ? 0 : attempt(CLIENT, "edu", true));
            nowS.addAndGet(waits.getLast());
        }

        assertThat(waits).containsExactly(0L, 0L, 0L, 0L, 1L, 2L, 4L, 8L, 16L, 32L, 60L, 60L, 60L);
    }

    @Test
    void failuresForManyUsersSlowOnlyTheirAddressDespiteSuccessesInBetween() {
        for (int i = 0; i < 30; i++) {
            attempt(CLIENT, "own", true);
            attempt(CLIENT, "user" + i, false);
        }

        assertThat(attempt(CLIENT, "other", true)).isPositive();
        assertThat(attempt(InetAddress.ofLiteral("127.0.0.3"), "user0", true)).isZero();
    }
}

package io.moldau.broker.admin.rest;

import io.moldau.broker.admin.RequestHead;
import io.moldau.broker.http.HttpLimits;
import java.time.Duration;
import org.jspecify.annotations.NullMarked;

/// The limits on the connections of the port.
@NullMarked
public final class RestLimits {
    public static final HttpLimits HTTP =
            new HttpLimits(
                    /* connectionsMax= */ 2_000,
                    /* headBytesMax= */ 2 * RequestHead.HEADER_BYTES_MAX,
                    /* idle= */ Duration.ofSeconds(90),
                    /* head= */ Duration.ofSeconds(10),
                    /* piece= */ Duration.ofSeconds(10),
                    /* message= */ Duration.ofMinutes(2),
                    /* handler= */ Duration.ofSeconds(60));

    private RestLimits() {}
}

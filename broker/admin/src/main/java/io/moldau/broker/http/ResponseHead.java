package io.moldau.broker.http;

import io.netty.handler.codec.DateFormatter;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import java.time.Instant;
import java.util.Date;
import java.util.Locale;
import org.jspecify.annotations.NullMarked;

/// Builds the status line and the headers of a response.
@NullMarked
final class ResponseHead {
    private record DateHeader(long epochSecond, String text) {}

    private static volatile DateHeader date = new DateHeader(0, "");

    private ResponseHead() {}

    /// @throws IllegalArgumentException if a header has an illegal character
    static HttpResponse of(HttpReply reply, HttpHeaders additional) {
        var status = HttpResponseStatus.valueOf(reply.status());
        var head = new DefaultHttpResponse(HttpVersion.HTTP_1_1, status);
        var headers = head.headers();
        headers.set("Date", now());
        additional.forEach(header -> headers.add(spelling(header.getKey()), header.getValue()));
        reply.headers().forEach((name, value) -> headers.set(spelling(name), value));
        if (reply.status() != 204) { // RFC 9110, section 8.6
            headers.set("Content-length", reply.body().length());
        }
        return head;
    }

    /// For a response of which `first` is only a part.
    static HttpResponse ofChunked(HttpReply first, HttpHeaders additional) {
        var head = of(first, additional);
        HttpUtil.setTransferEncodingChunked(head, true);
        return head;
    }

    private static String now() {
        var now = Instant.now();
        var last = date;
        if (last.epochSecond() != now.getEpochSecond()) {
            last = new DateHeader(now.getEpochSecond(), DateFormatter.format(Date.from(now)));
            date = last;
        }
        return last.text();
    }

    /// Names are case-insensitive, but a script may search for the spelling of released versions.
    private static String spelling(String name) {
        return name.substring(0, 1).toUpperCase(Locale.ROOT)
                + name.substring(1).toLowerCase(Locale.ROOT);
    }
}

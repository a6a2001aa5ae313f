package io.moldau.broker.http;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.moldau.broker.http.RequestFraming.Rejection;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.URLDecoder;
import java.nio.charset.CharacterCodingException;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/// The target of a request and its `Host` header; see RFC 9112, section 3.2.
@NullMarked
final class RequestTarget {
    private static final Pattern ABSOLUTE = Pattern.compile("(?i)https?://([^/?]+)(.*)");

    /// RFC 3986, sections 3.2.2 and 3.2.3.
    private static final Pattern HOST =
            Pattern.compile("(\\[[\\w:.%~-]+]|[\\w.~%!$&'()*+,;=-]*)(:[0-9]*)?");

    private RequestTarget() {}

    static Optional<Rejection> check(HttpRequest request) {
        var target = request.uri();
        var absolute = ABSOLUTE.matcher(target);
        if (target.chars().anyMatch(each -> each > '~')) {
            // The decoder has made a character of each byte.
            return invalid(
                    "The path or the query has a character outside ASCII. Percent-encode its bytes in UTF-8.");
        }
        if (!target.startsWith("/") && !absolute.matches()) {
            // These forms are valid, but name no route.
            boolean isValid =
                    request.method().equals(HttpMethod.CONNECT)
                            || (request.method().equals(HttpMethod.OPTIONS) && target.equals("*"));
            return Optional.of(
                    new Rejection(isValid ? 404 : 400, "The path must start with a slash."));
        }
        if ((absolute.matches() && !HOST.matcher(absolute.group(1)).matches())
                || !request.headers().getAll(HttpHeaderNames.HOST).stream()
                        .allMatch(HOST.asMatchPredicate())) {
            return invalid("The host of the request must be a name or an address, and a port.");
        }
        try {
            if (new URI(toUriText(target)).getRawFragment() != null) {
                return invalid("The path or the query has a #. Write it as %23.");
            }
            var bytes = ISO_8859_1.encode(URLDecoder.decode(target, ISO_8859_1));
            var _ = UTF_8.newDecoder().decode(bytes);
            return Optional.empty();
        } catch (URISyntaxException | IllegalArgumentException _) {
            return invalid("The path or the query is malformed.");
        } catch (CharacterCodingException _) {
            return invalid(
                    "The path or the query has percent-encoded bytes that are not UTF-8. Encode its text in UTF-8.");
        }
    }

    /// Returns the target of a request that [#check] accepts. The host of an absolute target
    /// replaces the value of the `Host` header.
    static URI resolve(HttpRequest request) {
        var absolute = ABSOLUTE.matcher(request.uri());
        if (absolute.matches() && request.headers().getAll(HttpHeaderNames.HOST).size() == 1) {
            request.headers().set(HttpHeaderNames.HOST, absolute.group(1));
        }
        return URI.create(toUriText(request.uri()));
    }

    /// `URI` would take the first segment of `//a/b` for a host, and give `http://a` no path.
    private static String toUriText(String target) {
        var absolute = ABSOLUTE.matcher(target);
        if (absolute.matches() && !absolute.group(2).startsWith("/")) {
            return target.substring(0, absolute.end(1)) + "/" + absolute.group(2);
        }
        return target.startsWith("//") ? "//" + target : target;
    }

    private static Optional<Rejection> invalid(String message) {
        return Optional.of(new Rejection(400, message));
    }
}

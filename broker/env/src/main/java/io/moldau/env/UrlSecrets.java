package io.moldau.env;

import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/// Hides the login of each URL in a text, and its query, which may have a token.
@NullMarked
public final class UrlSecrets {
    private static final String MASK = "[hidden]";
    private static final String AFTER_SCHEME = "://";
    private static final String NEXT_URL = "[,;]\\s?[\\w+.-]{1,40}://";

    private static final Pattern END_IN_VALUE = Pattern.compile(NEXT_URL);
    private static final Pattern END_IN_TEXT = Pattern.compile("[\\s\\p{Cc}\"\\\\]|" + NEXT_URL);
    private static final Pattern URL_SETTING = Pattern.compile("(?i)(^|[._])(ur[il]|endpoint)s?$");
    private static final Pattern SCHEME_WITH_QUERY = Pattern.compile("(?i)(https?|s3)$");

    /// A host and its port, or the empty authority of a file, and the start of what follows it.
    private static final Pattern WITHOUT_LOGIN =
            Pattern.compile("(\\[[^\\]@]*+]|[\\w.-]*+)(:[0-9]++)?[/?#]");

    private UrlSecrets() {}

    /// For a message or a line of the log.
    public static String hide(String text) {
        return hide(text, false);
    }

    /// For the value of a setting. One that is named as a URL need not be a valid one: its scheme
    /// may be missing, and its password may have any character.
    public static String hideInSetting(String name, String value) {
        if (!URL_SETTING.matcher(name).find()) {
            return hide(value);
        }
        return value.contains(AFTER_SCHEME) || value.startsWith("file:")
                ? hide(value, true)
                : hideAfterScheme(value, true, true);
    }

    /// Returns true if a part of the value was hidden, so that it must not be stored or used.
    public static boolean isMasked(String value) {
        return value.contains(AFTER_SCHEME + MASK) || value.contains("?" + MASK);
    }

    private static String hide(String text, boolean isUrlSetting) {
        int scheme = text.indexOf(AFTER_SCHEME);
        if (scheme < 0) {
            return text;
        }
        var shown = new StringBuilder();
        var ends = (isUrlSetting ? END_IN_VALUE : END_IN_TEXT).matcher(text);
        int copied = 0;
        for (; scheme >= 0; scheme = text.indexOf(AFTER_SCHEME, copied)) {
            int authority = scheme + AFTER_SCHEME.length();
            shown.append(text, copied, authority);
            copied = ends.find(authority) ? ends.start() : text.length();
            var name = text.substring(Math.max(0, scheme - "https".length()), scheme);
            boolean mayHaveQuery = SCHEME_WITH_QUERY.matcher(name).find();
            shown.append(
                    hideAfterScheme(text.substring(authority, copied), isUrlSetting, mayHaveQuery));
        }
        return shown.append(text, copied, text.length()).toString();
    }

    private static String hideAfterScheme(String url, boolean isUrlSetting, boolean mayHaveQuery) {
        boolean mayHaveLogin =
                isUrlSetting ? !url.startsWith("/") : !WITHOUT_LOGIN.matcher(url).lookingAt();
        int at = mayHaveLogin ? url.lastIndexOf('@') : -1;
        int query = mayHaveQuery ? url.indexOf('?') : -1;
        if (query >= 0 && query < at) {
            return MASK; // Either the password has a ?, or the query has an @.
        }
        var rest = query < 0 ? url : url.substring(0, query + 1) + MASK;
        return at < 0 ? rest : MASK + rest.substring(at);
    }
}

package io.moldau.broker.tiering.format;

import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/// The text of a claim's object. Only the tools that work without a cluster read it.
///
/// @param nextClaimMs a running cluster writes another claim within this time after it has deleted
///   objects
@NullMarked
public record ClaimContent(long nextClaimMs, List<CommittedRange> ranges) {
    private static final String NEXT_CLAIM = "next-claim-ms ";
    private static final Pattern NEXT_CLAIM_LINE =
            Pattern.compile("(?dm)^" + NEXT_CLAIM + "(\\d{1,18})$");

    public String format() {
        return NEXT_CLAIM + nextClaimMs + "\n" + CommittedRange.format(ranges);
    }

    /// Ignores all other lines.
    public static ClaimContent parse(String text) {
        var line = NEXT_CLAIM_LINE.matcher(text);
        return new ClaimContent(
                line.find() ? Long.parseLong(line.group(1)) : 0, CommittedRange.parse(text));
    }
}

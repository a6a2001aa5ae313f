package io.moldau.cli.common;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;

/// Asks the operator before a change that cannot be undone.
public final class Confirmation {
    private Confirmation() {}

    /// @throws CliException unless the operator types the word
    public static void require(CliSession session, String word) {
        session.rawOut().flush();
        session.err().print("Type %s to continue: ".formatted(word));
        session.err().flush();
        String answer;
        try {
            answer =
                    new BufferedReader(new InputStreamReader(session.in(), StandardCharsets.UTF_8))
                            .readLine();
        } catch (IOException _) {
            answer = null;
        }
        if (answer == null || !answer.strip().equals(word)) {
            throw CliException.failure(
                    "Not confirmed, so nothing was changed. In a script, use --yes.");
        }
    }
}

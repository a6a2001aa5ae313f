package io.moldau.chaos.run;

import java.util.Locale;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/// Sets the root locale for tests whose clients authenticate with SCRAM. Kafka's client formats the
/// numbers in the signed message with the digits of the default locale, and brokers reject
/// non-ASCII digits.
public final class RootLocaleExtension implements BeforeAllCallback, AfterAllCallback {
    private static final Locale LOCALE = Locale.getDefault();

    @Override
    public void beforeAll(ExtensionContext context) {
        Locale.setDefault(Locale.ROOT);
    }

    @Override
    public void afterAll(ExtensionContext context) {
        Locale.setDefault(LOCALE);
    }
}

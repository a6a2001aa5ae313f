package io.moldau.cli.common;

import io.moldau.env.Environment;
import java.util.Collections;
import java.util.Enumeration;
import java.util.ResourceBundle;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// Supplies a variable as the default value of an option, which is written as
/// `${bundle:MOLDAU_NAME}`. With picocli's `${env:…}`, an empty variable would count as set.
@NullMarked
public final class OptionVariables extends ResourceBundle {
    private final Environment environment;

    public OptionVariables(Environment environment) {
        this.environment = environment;
    }

    @Override
    protected @Nullable Object handleGetObject(String key) {
        return environment.get(key).orElse(null);
    }

    /// picocli would take a listed key for the text of a help page.
    @Override
    public Enumeration<String> getKeys() {
        return Collections.emptyEnumeration();
    }
}

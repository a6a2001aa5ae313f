package io.moldau.cli.common;

import picocli.CommandLine.IVersionProvider;

/// Provides the version from the jar's manifest.
public final class MoldauVersion implements IVersionProvider {
    public static String number() {
        var version = MoldauVersion.class.getPackage().getImplementationVersion();
        return version == null ? "development" : version;
    }

    @Override
    public String[] getVersion() {
        return new String[] {"moldau " + number()};
    }
}

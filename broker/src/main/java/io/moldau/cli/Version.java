package io.moldau.cli;

import picocli.CommandLine.IVersionProvider;

/// Provides the version from the jar's manifest.
final class Version implements IVersionProvider {
    static String number() {
        var version = Version.class.getPackage().getImplementationVersion();
        return version == null ? "development" : version;
    }

    @Override
    public String[] getVersion() {
        return new String[] {"moldau " + number()};
    }
}

package io.moldau.cli.common;

import io.moldau.env.BuildInfo;
import picocli.CommandLine.IVersionProvider;

/// Provides the output of `--version`.
public final class MoldauVersion implements IVersionProvider {

    @Override
    public String[] getVersion() {
        return new String[] {
            "moldau %s (commit %s)".formatted(BuildInfo.version(), BuildInfo.commit())
        };
    }
}

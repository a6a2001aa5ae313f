package io.moldau.chaos.packages;

import io.moldau.chaos.run.AcceptanceSupport;
import io.moldau.testing.Prerequisites;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// The files that `-Ppackages` and the longer tiers build.
final class Packages {
    private Packages() {}

    static Path directory() {
        var directory = AcceptanceSupport.checkout().resolve("deploy/target/packages");
        Prerequisites.require(Files.exists(directory), "needs the packages; build with -Ppackages");
        return directory;
    }

    static Path endingWith(String suffix) throws IOException {
        try (var files = Files.list(directory())) {
            return files.filter(file -> file.toString().endsWith(suffix)).findFirst().orElseThrow();
        }
    }
}

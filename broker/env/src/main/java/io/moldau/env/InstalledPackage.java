package io.moldau.env;

import java.util.Map;
import org.jspecify.annotations.NullMarked;

/// The package that has started this process, as it declares in `MOLDAU_PACKAGE`.
@NullMarked
public enum InstalledPackage {
    CONTAINER,
    SYSTEMD,
    NONE;

    public static InstalledPackage of(Map<String, String> environment) {
        return switch (environment.getOrDefault("MOLDAU_PACKAGE", "")) {
            case "container" -> CONTAINER;
            case "systemd" -> SYSTEMD;
            default -> NONE;
        };
    }
}

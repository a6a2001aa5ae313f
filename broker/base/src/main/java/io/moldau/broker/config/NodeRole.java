package io.moldau.broker.config;

import java.util.Collection;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The role of a node in its cluster, as selected by `process.roles`.
public enum NodeRole {
    /// Hosts partitions and may vote in the metadata quorum. The default.
    COMBINED("broker and controller"),
    /// Hosts partitions. It never bootstraps a cluster and never becomes a voter.
    BROKER("broker only"),
    /// Votes in the metadata quorum. It hosts no partitions and has no client listener.
    CONTROLLER("controller only");

    public static final String SETTING = "process.roles";

    private final String description;

    NodeRole(String description) {
        this.description = description;
    }

    static NodeRole of(Collection<String> roles) {
        boolean broker = roles.contains("broker");
        boolean controller = roles.contains("controller");
        return broker == controller ? COMBINED : broker ? BROKER : CONTROLLER;
    }

    /// @param roles the unparsed value of `process.roles`
    static NodeRole of(String roles) {
        return of(parse(roles));
    }

    /// Returns the role names in a value of `process.roles`.
    public static Set<String> parse(String roles) {
        return Stream.of(roles.split(",", -1)).map(String::strip).collect(Collectors.toSet());
    }

    public String description() {
        return description;
    }
}

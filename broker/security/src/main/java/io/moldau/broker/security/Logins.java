package io.moldau.broker.security;

import java.util.Set;
import org.jspecify.annotations.NullMarked;

/// Who can log in on a listener.
///
/// @param scramMechanisms the names of the enabled SCRAM mechanisms
/// @param names the users of PLAIN, and `ANONYMOUS` if a client needs no credentials
/// @param hasSubjects whether the subject of a trusted certificate can log in
/// @param hasOthers whether Kerberos, OAuth, a mapping rule or a plug-in can yield any other name
@NullMarked
public record Logins(
        Set<String> scramMechanisms, Set<String> names, boolean hasSubjects, boolean hasOthers) {}

package io.moldau.broker.security;

import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/// Decides whether new certificates may replace a listener's current ones. Source: KIP-978.
final class CertificateChanges {
    private static final String ALLOW_DN = "ssl.allow.dn.changes";
    private static final String ALLOW_SAN = "ssl.allow.san.changes";

    private CertificateChanges() {}

    /// @param allowed whether the setting of this name allows the change
    /// @return why the change is rejected; empty if it is allowed
    static Optional<String> rejection(
            List<X509Certificate> current, List<X509Certificate> next, Predicate<String> allowed) {
        for (var old : current) {
            var subject = old.getSubjectX500Principal();
            if (!allowed.test(ALLOW_DN)
                    && next.stream().noneMatch(c -> c.getSubjectX500Principal().equals(subject))) {
                return Optional.of(
                        "the new key store has no certificate for %s; to change the distinguished name, restart the broker or start it with %s=true"
                                .formatted(subject, ALLOW_DN));
            }
            var names = alternativeNames(old);
            if (!allowed.test(ALLOW_SAN)
                    && next.stream().noneMatch(c -> alternativeNames(c).containsAll(names))) {
                return Optional.of(
                        "the new certificate lacks some of the subject alternative names %s; to remove one, restart the broker or start it with %s=true"
                                .formatted(names, ALLOW_SAN));
            }
        }
        return Optional.empty();
    }

    private static List<String> alternativeNames(X509Certificate certificate) {
        try {
            Collection<List<?>> names = certificate.getSubjectAlternativeNames();
            return names == null
                    ? List.of()
                    : names.stream()
                            .map(name -> name.get(1))
                            .filter(String.class::isInstance)
                            .map(String.class::cast)
                            .toList();
        } catch (CertificateParsingException corrupt) {
            return List.of();
        }
    }
}

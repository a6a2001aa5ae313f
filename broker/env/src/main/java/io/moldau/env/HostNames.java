package io.moldau.env;

import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Objects;
import javax.naming.InvalidNameException;
import javax.naming.ldap.LdapName;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;

/// Verifies certificates for host names with an underscore, which the JDK rejects regardless of the
/// certificate. The rules are those of RFC 6125, section 6.4.
public final class HostNames {
    private static final Integer DNS_NAME = 2;

    private HostNames() {}

    public static boolean hasUnderscore(String host) {
        return host.indexOf('_') >= 0;
    }

    /// Returns true if the peer's certificate matches `host`.
    public static boolean isNamed(String host, SSLSession session) {
        try {
            verify(host, session);
            return true;
        } catch (SSLPeerUnverifiedException _) {
            return false;
        }
    }

    /// @throws SSLPeerUnverifiedException if the peer's certificate does not match `host`
    public static void verify(String host, SSLSession session) throws SSLPeerUnverifiedException {
        var names = namesIn((X509Certificate) session.getPeerCertificates()[0]);
        if (names.stream().noneMatch(name -> matches(name, host))) {
            throw new SSLPeerUnverifiedException(
                    "the certificate names %s, not %s".formatted(names, host));
        }
    }

    private static boolean matches(String name, String host) {
        int dot = host.indexOf('.');
        return name.equalsIgnoreCase(host)
                || (dot > 0 && name.equalsIgnoreCase("*" + host.substring(dot)));
    }

    /// The DNS names, or the most specific common name if there are none.
    private static List<String> namesIn(X509Certificate certificate)
            throws SSLPeerUnverifiedException {
        try {
            var dnsNames =
                    Objects.requireNonNullElse(
                                    certificate.getSubjectAlternativeNames(), List.<List<?>>of())
                            .stream()
                            .filter(name -> DNS_NAME.equals(name.getFirst()))
                            .map(name -> String.valueOf(name.get(1)))
                            .toList();
            if (!dnsNames.isEmpty()) {
                return dnsNames;
            }
            var subject = new LdapName(certificate.getSubjectX500Principal().getName());
            return subject.getRdns().reversed().stream()
                    .filter(part -> part.getType().equalsIgnoreCase("CN"))
                    .map(part -> String.valueOf(part.getValue()))
                    .limit(1)
                    .toList();
        } catch (CertificateParsingException | InvalidNameException corrupt) {
            throw new SSLPeerUnverifiedException("the certificate is corrupt: " + corrupt);
        }
    }
}

package io.moldau.env;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/// Reads certificates and keys in the encodings of [TextFile]. The JDK skips a block that follows a
/// byte order mark.
@NullMarked
public final class PemFile {
    private PemFile() {}

    /// @throws UnreadableTextException if the file has no PEM block
    public static String text(Path file) throws IOException {
        return text(file, Files.readAllBytes(file));
    }

    private static String text(Path file, byte[] bytes) throws IOException {
        var text = TextFile.decode(new ByteArrayInputStream(bytes), "\ufffd").readAllAsString();
        if (!text.contains("BEGIN")) {
            throw new UnreadableTextException(
                    "%s has no certificate or key in PEM format; convert it to PEM, and save it as UTF-8"
                            .formatted(file));
        }
        return text;
    }

    /// Returns the certificates of a PEM or DER file, in order; at least one.
    public static List<X509Certificate> certificates(Path file)
            throws IOException, GeneralSecurityException {
        var bytes = Files.readAllBytes(file);
        // A sequence of more than 127 bytes.
        boolean isDer = bytes.length > 1 && bytes[0] == 0x30 && bytes[1] < 0;
        var encoded = isDer ? bytes : Pem.certificates(text(file, bytes)).getBytes(UTF_8);
        var certificates =
                CertificateFactory.getInstance("X.509")
                        .generateCertificates(new ByteArrayInputStream(encoded));
        if (certificates.isEmpty()) {
            throw new GeneralSecurityException("the file has no certificate");
        }
        return certificates.stream().map(X509Certificate.class::cast).toList();
    }
}

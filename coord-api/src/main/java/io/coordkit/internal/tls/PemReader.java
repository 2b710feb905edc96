package io.coordkit.internal.tls;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.Base64;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads PEM files. One file may have both the certificates and the key. */
final class PemReader {
    private static final Pattern KEY =
            Pattern.compile("-----BEGIN PRIVATE KEY-----([A-Za-z0-9+/=\\s]+)-----END PRIVATE KEY-----");
    private static final Pattern NO_CERTIFICATE =
            Pattern.compile("(?s)-----BEGIN ([A-Z ]*(?:KEY|PARAMETERS))-----.*?-----END \\1-----\\s*");

    private PemReader() {}

    static Certificate[] certificates(Path file) throws IOException, CertificateException {
        byte[] content = NO_CERTIFICATE
                .matcher(Files.readString(file, ISO_8859_1))
                .replaceAll("")
                .getBytes(ISO_8859_1);
        Certificate[] all;
        try {
            all = CertificateFactory.getInstance("X.509")
                    .generateCertificates(new ByteArrayInputStream(content))
                    .toArray(Certificate[]::new);
        } catch (CertificateException e) {
            throw new CertificateException(file + " has no certificate in PEM form", e);
        }
        if (all.length == 0) {
            throw new CertificateException(file + " has no certificate");
        }
        return all;
    }

    static PrivateKey privateKey(Path file, String algorithm) throws IOException, GeneralSecurityException {
        Matcher found = KEY.matcher(Files.readString(file, ISO_8859_1));
        if (!found.find()) {
            throw new KeyException(file + " has no key in the form 'BEGIN PRIVATE KEY' (PKCS#8)");
        }
        try {
            byte[] encoded = Base64.getMimeDecoder().decode(found.group(1));
            return KeyFactory.getInstance(algorithm).generatePrivate(new PKCS8EncodedKeySpec(encoded));
        } catch (IllegalArgumentException | GeneralSecurityException e) {
            throw new KeyException(file + " has no valid " + algorithm + " key, which the certificate needs", e);
        }
    }
}

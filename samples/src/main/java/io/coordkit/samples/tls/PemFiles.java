package io.coordkit.samples.tls;

import io.grpc.util.CertificateUtils;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.InvalidKeyException;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.SignatureException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.security.spec.InvalidKeySpecException;
import java.time.Instant;
import java.util.stream.Stream;

/** Reads certificates and keys, and rejects those with which every connection would fail. */
final class PemFiles {
    private PemFiles() {}

    /** Returns the certificates of authorities. At least one of them is valid now. */
    static X509Certificate[] authorities(Path file) throws IOException, CertificateException {
        X509Certificate[] all = certificates(file);
        if (Stream.of(all).noneMatch(PemFiles::isValid)) {
            throw notValid(file, all[0]);
        }
        return all;
    }

    /** Returns a certificate that is valid now, followed by those of its intermediate authorities. */
    static X509Certificate[] chain(Path file) throws IOException, CertificateException {
        X509Certificate[] chain = certificates(file);
        if (!isValid(chain[0])) {
            throw notValid(file, chain[0]);
        }
        return chain;
    }

    /** Returns the private key of this certificate. */
    static PrivateKey key(Path file, X509Certificate certificate) throws IOException, GeneralSecurityException {
        PrivateKey key;
        try (InputStream in = Files.newInputStream(file)) {
            key = CertificateUtils.getPrivateKey(in);
        } catch (InvalidKeySpecException | IllegalArgumentException e) {
            throw new InvalidKeyException(file + " has no RSA or EC key in the form 'BEGIN PRIVATE KEY' (PKCS#8)", e);
        }
        if (!belongs(key, certificate)) {
            throw new InvalidKeyException("the key in " + file + " does not belong to the certificate of "
                    + certificate.getSubjectX500Principal() + ". Use the key that was created with it");
        }
        return key;
    }

    private static boolean belongs(PrivateKey key, X509Certificate certificate) throws GeneralSecurityException {
        Signature signature =
                Signature.getInstance(key.getAlgorithm().equals("EC") ? "SHA256withECDSA" : "SHA256withRSA");
        signature.initSign(key);
        byte[] signed = signature.sign();
        try {
            signature.initVerify(certificate.getPublicKey());
            return signature.verify(signed);
        } catch (InvalidKeyException | SignatureException e) {
            return false; // the keys differ in their kind or their length
        }
    }

    private static X509Certificate[] certificates(Path file) throws IOException, CertificateException {
        X509Certificate[] all;
        try (InputStream in = Files.newInputStream(file)) {
            all = CertificateUtils.getX509Certificates(in);
        } catch (CertificateException e) {
            throw new CertificateException(file + " has no certificate in PEM form: " + e.getMessage(), e);
        }
        if (all.length == 0) {
            throw new CertificateException(file + " has no certificate");
        }
        return all;
    }

    private static boolean isValid(X509Certificate certificate) {
        Instant now = Instant.now();
        return !now.isBefore(certificate.getNotBefore().toInstant())
                && !now.isAfter(certificate.getNotAfter().toInstant());
    }

    private static CertificateException notValid(Path file, X509Certificate certificate) {
        Instant from = certificate.getNotBefore().toInstant();
        return new CertificateException("the certificate in " + file
                + (Instant.now().isBefore(from)
                        ? " is not valid before " + from + ". Check the clock of this machine"
                        : " expired at " + certificate.getNotAfter().toInstant() + ". Replace it with a new one"));
    }
}

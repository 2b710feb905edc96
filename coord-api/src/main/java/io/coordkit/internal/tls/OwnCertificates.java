package io.coordkit.internal.tls;

import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.InvalidKeyException;
import java.security.KeyException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.SignatureException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.security.interfaces.RSAKey;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Checks the certificates and keys that a process shows to others. */
final class OwnCertificates {
    private static final Map<String, String> SIGNATURES =
            Map.of("EC", "SHA256withECDSA", "EdDSA", "EdDSA", "DSA", "SHA256withDSA");
    private static final Logger log = LoggerFactory.getLogger(OwnCertificates.class);

    private OwnCertificates() {}

    /**
     * Rejects a key that belongs to another certificate. If no certificate is valid now, rejects a renewal. The start
     * only warns then, because some peers, such as load balancers, do not check the dates.
     */
    static void check(KeyStore store, char[] password, List<Path> files, boolean isRenewal)
            throws GeneralSecurityException {
        List<X509Certificate> own = new ArrayList<>();
        for (String alias : Collections.list(store.aliases())) {
            if (store.getKey(alias, password) instanceof PrivateKey key
                    && store.getCertificate(alias) instanceof X509Certificate certificate) {
                if (!arePair(key, certificate.getPublicKey())) {
                    throw new KeyException("the key in " + files.get(files.size() - 1)
                            + " does not belong to the certificate in " + files.get(0)
                            + ". Use the key that was created with it");
                }
                own.add(certificate);
            }
        }
        Instant now = Instant.now();
        if (!own.isEmpty() && own.stream().allMatch(each -> now.isBefore(from(each)) || now.isAfter(until(each)))) {
            String problem = "The certificate in " + files.get(0) + " is only valid from " + from(own.get(0))
                    + " until " + until(own.get(0));
            if (isRenewal) {
                throw new CertificateException(problem);
            }
            log.warn("{}. Peers that check it refuse to connect. Replace it, or correct this machine's clock", problem);
        }
    }

    private static Instant from(X509Certificate certificate) {
        return certificate.getNotBefore().toInstant();
    }

    private static Instant until(X509Certificate certificate) {
        return certificate.getNotAfter().toInstant();
    }

    /** True for a kind of key that cannot be checked here. */
    private static boolean arePair(PrivateKey secret, PublicKey shown) throws GeneralSecurityException {
        if (secret instanceof RSAKey rsa) {
            return shown instanceof RSAKey other && rsa.getModulus().equals(other.getModulus());
        }
        String algorithm = SIGNATURES.get(secret.getAlgorithm());
        if (algorithm == null) {
            return true;
        }
        byte[] probe = {1};
        Signature signer = Signature.getInstance(algorithm);
        signer.initSign(secret);
        signer.update(probe);
        try {
            Signature verifier = Signature.getInstance(algorithm);
            verifier.initVerify(shown);
            verifier.update(probe);
            return verifier.verify(signer.sign());
        } catch (InvalidKeyException | SignatureException otherKindOfKey) {
            return false;
        }
    }
}

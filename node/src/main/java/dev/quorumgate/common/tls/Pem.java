package dev.quorumgate.common.tls;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.StringReader;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.openssl.PEMKeyPair;
import org.bouncycastle.openssl.PEMParser;

/** Parses certificates and private keys in PEM format (RFC 7468). Text outside the BEGIN and END markers is ignored. */
public final class Pem {
    private static final String BEGIN = "-----BEGIN ";
    private static final String END = "-----END ";
    private static final String DASHES = "-----";

    private static final String CERTIFICATE = "CERTIFICATE";
    private static final String KEY_SUFFIX = "PRIVATE KEY";

    /** The key algorithms that PKCS#8 can contain and TLS can use. */
    private static final List<String> KEY_ALGORITHMS = List.of("RSA", "EC", "EdDSA", "RSASSA-PSS");

    private Pem() {}

    private record Block(String type, String body) {
        byte[] decodeBody() throws InvalidPemException {
            if (body.contains("ENCRYPTED") || type.startsWith("ENCRYPTED")) {
                throw new InvalidPemException("contains an encrypted key, and a node cannot ask for its passphrase; "
                        + "'openssl pkey -in old.key -out new.key' writes it without one");
            }
            try {
                return Base64.getMimeDecoder().decode(body);
            } catch (IllegalArgumentException e) {
                throw new InvalidPemException("contains a block with damaged base64", e);
            }
        }
    }

    /**
     * Parses all certificates in PEM text, in order.
     *
     * @throws InvalidPemException if the text has no certificate, or an invalid certificate
     */
    public static List<X509Certificate> parseCertificates(String text) throws InvalidPemException {
        List<X509Certificate> certificates = new ArrayList<>();
        for (Block block : parseBlocks(text)) {
            if (block.type.equals(CERTIFICATE)) {
                certificates.add(decodeCertificate(block.decodeBody(), certificates.size() + 1));
            }
        }
        if (certificates.isEmpty()) {
            throw new InvalidPemException("contains no certificate (-----BEGIN CERTIFICATE-----)");
        }
        return List.copyOf(certificates);
    }

    /**
     * Parses the first private key in PEM text: PKCS#8, PKCS#1 (RSA) or SEC 1 (EC).
     *
     * @throws InvalidPemException if the text has no private key, or the key cannot be parsed
     */
    public static PrivateKey parsePrivateKey(String text) throws InvalidPemException {
        for (Block block : parseBlocks(text)) {
            if (block.type.endsWith(KEY_SUFFIX)) {
                return decodeKey(toPkcs8(block.type, block.decodeBody()));
            }
        }
        throw new InvalidPemException("contains no private key (-----BEGIN PRIVATE KEY-----)");
    }

    private static List<Block> parseBlocks(String text) throws InvalidPemException {
        List<Block> blocks = new ArrayList<>();
        int begin = text.indexOf(BEGIN);
        while (begin >= 0) {
            int typeEnd = text.indexOf(DASHES, begin + BEGIN.length());
            int end = typeEnd < 0 ? -1 : text.indexOf(END, typeEnd + DASHES.length());
            if (end < 0) {
                throw new InvalidPemException(
                        "contains a block (" + BEGIN + "…) without its end; is the file " + "incomplete?");
            }
            String type = text.substring(begin + BEGIN.length(), typeEnd);
            if (!text.startsWith(type + DASHES, end + END.length())) {
                throw new InvalidPemException("contains a block whose first and last line have different "
                        + "types; is the file incomplete?");
            }
            blocks.add(new Block(type, text.substring(typeEnd + DASHES.length(), end)));
            begin = text.indexOf(BEGIN, end);
        }
        return blocks;
    }

    private static X509Certificate decodeCertificate(byte[] der, int number) throws InvalidPemException {
        try {
            return (X509Certificate)
                    CertificateFactory.getInstance("X.509").generateCertificate(new ByteArrayInputStream(der));
        } catch (CertificateException e) {
            throw new InvalidPemException("contains an invalid certificate, number " + number, e);
        }
    }

    private static byte[] toPkcs8(String type, byte[] der) throws InvalidPemException {
        return switch (type) {
            case "PRIVATE KEY" -> der;
            case "RSA PRIVATE KEY", "EC PRIVATE KEY" -> TraditionalKeys.toPkcs8(type, der);
            default ->
                throw new InvalidPemException(
                        "contains a type of key that cannot be used for TLS; expected PRIVATE KEY, RSA PRIVATE KEY or "
                                + "EC PRIVATE KEY");
        };
    }

    /** A class of its own, so that only PKCS#1 and SEC 1 keys load Bouncy Castle, whose first use takes 0.1 s. */
    private static final class TraditionalKeys {
        static byte[] toPkcs8(String type, byte[] der) throws InvalidPemException {
            // The original block may lack line breaks, which the parser needs.
            String block = String.join(
                    "\n", BEGIN + type + DASHES, Base64.getEncoder().encodeToString(der), END + type + DASHES);
            try (PEMParser parser = new PEMParser(new StringReader(block))) {
                PrivateKeyInfo key = ((PEMKeyPair) parser.readObject()).getPrivateKeyInfo();
                if (type.startsWith("EC")
                        && !(key.getPrivateKeyAlgorithm().getParameters() instanceof ASN1ObjectIdentifier)) {
                    throw new InvalidPemException(
                            "contains an EC PRIVATE KEY that does not name its curve; "
                                    + "'openssl ec -param_enc named_curve -in old.key -out new.key' writes it in a form that does");
                }
                return key.getEncoded();
            } catch (IOException e) {
                throw new InvalidPemException("contains a damaged " + type, e);
            }
        }
    }

    private static PrivateKey decodeKey(byte[] pkcs8) throws InvalidPemException {
        for (String algorithm : KEY_ALGORITHMS) {
            Optional<PrivateKey> key = tryDecodeKey(algorithm, pkcs8);
            if (key.isPresent()) {
                return key.get();
            }
        }
        throw new InvalidPemException("contains an invalid private key; it must be one of " + KEY_ALGORITHMS);
    }

    private static Optional<PrivateKey> tryDecodeKey(String algorithm, byte[] pkcs8) {
        try {
            return Optional.of(KeyFactory.getInstance(algorithm).generatePrivate(new PKCS8EncodedKeySpec(pkcs8)));
        } catch (GeneralSecurityException e) {
            return Optional.empty(); // the key uses another algorithm
        }
    }
}

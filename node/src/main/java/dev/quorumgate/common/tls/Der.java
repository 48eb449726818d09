package dev.quorumgate.common.tls;

import java.io.ByteArrayOutputStream;
import java.util.Arrays;

/**
 * Converts PKCS#1 and SEC 1 private keys to PKCS#8 (RFC 5208), the only format that the JDK reads: {@code SEQUENCE {
 * INTEGER 0, AlgorithmIdentifier, OCTET STRING original key }}.
 */
final class Der {
    private static final int INTEGER = 0x02;
    private static final int OCTET_STRING = 0x04;
    private static final int OBJECT_IDENTIFIER = 0x06;
    private static final int SEQUENCE = 0x30;
    private static final int PARAMETERS = 0xA0;

    /** The algorithm identifier of RSA: 1.2.840.113549.1.1.1, with NULL as parameters. */
    private static final byte[] RSA = {
        0x06, 0x09, 0x2A, (byte) 0x86, 0x48, (byte) 0x86, (byte) 0xF7, 0x0D, 0x01, 0x01, 0x01, 0x05, 0x00
    };
    /** The algorithm identifier of elliptic curves: 1.2.840.10045.2.1. The curve follows. */
    private static final byte[] EC = {0x06, 0x07, 0x2A, (byte) 0x86, 0x48, (byte) 0xCE, 0x3D, 0x02, 0x01};

    private final byte[] bytes;
    private int position;

    private Der(byte[] bytes) {
        this.bytes = bytes;
    }

    static byte[] rsaToPkcs8(byte[] pkcs1) {
        return wrapInPkcs8(RSA, pkcs1);
    }

    /**
     * Converts a SEC 1 elliptic curve key to PKCS#8.
     *
     * @throws InvalidPemException if the key does not name its curve, which PKCS#8 requires
     */
    static byte[] ecToPkcs8(byte[] sec1) throws InvalidPemException {
        Der fields = new Der(new Der(sec1).readElement(SEQUENCE));
        fields.readElement(INTEGER);
        fields.readElement(OCTET_STRING);
        byte[] curve = new Der(fields.readElement(PARAMETERS)).readElement(OBJECT_IDENTIFIER);
        return wrapInPkcs8(concat(EC, encodeElement(OBJECT_IDENTIFIER, curve)), sec1);
    }

    private static byte[] wrapInPkcs8(byte[] algorithm, byte[] legacyKey) {
        return encodeElement(
                SEQUENCE,
                concat(
                        encodeElement(INTEGER, new byte[] {0}),
                        encodeElement(SEQUENCE, algorithm),
                        encodeElement(OCTET_STRING, legacyKey)));
    }

    /** Reads the next DER element, which must have the given tag, and returns its content. */
    private byte[] readElement(int tag) throws InvalidPemException {
        int actualTag = readByte();
        int length = readByte();
        if (length > 0x80) {
            int sizeBytes = length & 0x7F;
            length = 0;
            for (int i = 0; i < sizeBytes; i++) {
                if (length > bytes.length) {
                    throw corruptKeyError();
                }
                length = length << 8 | readByte();
            }
        }
        if (actualTag != tag || length < 0 || length > bytes.length - position) {
            throw corruptKeyError();
        }
        byte[] content = Arrays.copyOfRange(bytes, position, position + length);
        position += length;
        return content;
    }

    private int readByte() throws InvalidPemException {
        if (position >= bytes.length) {
            throw corruptKeyError();
        }
        return bytes[position++] & 0xFF;
    }

    private static InvalidPemException corruptKeyError() {
        return new InvalidPemException("its EC PRIVATE KEY is damaged, or does not name its curve; "
                + "'openssl pkey -in old.key -out new.key' writes it in a form that does");
    }

    private static byte[] encodeElement(int tag, byte[] content) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        out.write(tag);
        if (content.length >= 0x80) {
            int sizeBytes = (Integer.SIZE - Integer.numberOfLeadingZeros(content.length) + 7) / 8;
            out.write(0x80 | sizeBytes);
            for (int i = sizeBytes - 1; i > 0; i--) {
                out.write(content.length >>> (8 * i));
            }
        }
        out.write(content.length);
        out.writeBytes(content);
        return out.toByteArray();
    }

    private static byte[] concat(byte[]... parts) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        for (byte[] part : parts) {
            out.writeBytes(part);
        }
        return out.toByteArray();
    }
}

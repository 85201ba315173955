package io.holdfast.pem;

import com.google.common.primitives.Bytes;
import java.math.BigInteger;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.KeyException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.HexFormat;
import java.util.List;

/**
 * Decodes private keys. The JDK reads only PKCS#8 (RFC 5208), which is an envelope around the other formats:
 *
 * <pre>SEQUENCE { INTEGER 0, SEQUENCE { algorithm, parameters }, OCTET STRING { key in PKCS#1 or SEC1 } }</pre>
 */
final class KeyFormats {
    private static final int SEQUENCE = 0x30;
    private static final int OCTET_STRING = 0x04;
    private static final int SEC1_CURVE = 0xa0;
    private static final int LONG_LENGTH = 0x80;
    private static final byte[] VERSION = HexFormat.of().parseHex("020100");
    private static final byte[] RSA_WITHOUT_PARAMETERS = HexFormat.of().parseHex("06092a864886f70d0101010500");
    private static final byte[] EC = HexFormat.of().parseHex("06072a8648ce3d0201");

    private KeyFormats() {}

    static PrivateKey pkcs8(byte[] key) throws GeneralSecurityException {
        KeyException failure = new KeyException("it is damaged, or of another algorithm");
        for (String algorithm : List.of("EC", "RSA", "EdDSA")) {
            try {
                return KeyFactory.getInstance(algorithm).generatePrivate(new PKCS8EncodedKeySpec(key));
            } catch (InvalidKeySpecException e) {
                failure.addSuppressed(e);
            }
        }
        throw failure;
    }

    static PrivateKey pkcs1(byte[] key) throws GeneralSecurityException {
        return pkcs8(envelope(RSA_WITHOUT_PARAMETERS, key));
    }

    /** @param curve for a key that does not name its own (RFC 5915) */
    static PrivateKey sec1(byte[] key, byte[] curve) throws GeneralSecurityException {
        byte[] named = curve;
        try {
            ByteBuffer fields = ByteBuffer.wrap(content(ByteBuffer.wrap(key)));
            while (fields.hasRemaining()) {
                boolean isCurve = Byte.toUnsignedInt(fields.get(fields.position())) == SEC1_CURVE;
                byte[] field = content(fields);
                named = isCurve ? field : named;
            }
        } catch (BufferUnderflowException e) {
            throw new KeyException("it is damaged", e);
        }
        return pkcs8(envelope(Bytes.concat(EC, named), key));
    }

    /** Reads an element of DER: tag, length, content. */
    private static byte[] content(ByteBuffer in) {
        in.get();
        int first = Byte.toUnsignedInt(in.get());
        int length = first < LONG_LENGTH ? first : 0;
        for (int i = LONG_LENGTH; i < first && length <= in.remaining(); i++) {
            length = length << 8 | Byte.toUnsignedInt(in.get());
        }
        if (length > in.remaining()) {
            throw new BufferUnderflowException();
        }
        byte[] content = new byte[length];
        in.get(content);
        return content;
    }

    private static byte[] envelope(byte[] algorithm, byte[] key) {
        return element(SEQUENCE, Bytes.concat(VERSION, element(SEQUENCE, algorithm), element(OCTET_STRING, key)));
    }

    private static byte[] element(int tag, byte[] content) {
        if (content.length < LONG_LENGTH) {
            return Bytes.concat(new byte[] {(byte) tag, (byte) content.length}, content);
        }
        int digits = (BigInteger.valueOf(content.length).bitLength() + 7) / 8;
        ByteBuffer out =
                ByteBuffer.allocate(2 + digits + content.length).put((byte) tag).put((byte) (LONG_LENGTH | digits));
        for (int i = digits - 1; i >= 0; i--) {
            out.put((byte) (content.length >> (8 * i)));
        }
        return out.put(content).array();
    }
}

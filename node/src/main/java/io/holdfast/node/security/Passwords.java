package io.holdfast.node.security;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import io.holdfast.consensus.Refusal;
import io.holdfast.internal.v1.ScramCredential;
import io.holdfast.internal.v1.UserRow;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.List;
import java.util.UUID;
import java.util.regex.Pattern;
import javax.crypto.Mac;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/**
 * Stores passwords as RFC 5802 (SCRAM) does, so that a stolen copy of the metadata does not contain them, and clients can prove that they
 * know a password without sending it. A check takes some milliseconds of processor time on purpose.
 *
 * <p>Clients see the salt and the number of iterations before they log in. Both look the same for all users, and for names that do not exist.
 * Therefore the node chooses salts as Kafka's tools do, and accepts no others from them.
 */
public final class Passwords {
    /** The minimum that RFC 7677 recommends. */
    private static final int ITERATIONS = 4_096;

    /** Kafka's tools choose a number of so many bits, and write it with digits and letters. */
    private static final int SALT_BITS = 130;

    private static final Pattern SALT = Pattern.compile("[0-9a-z]{20,26}");
    private static final int SECRET_BYTES = 32;
    private static final SecureRandom RANDOM = new SecureRandom();

    /** @param hash of the mechanism, as Java names it without a dash */
    private record Mechanism(String name, String digest, String hash, int bits) {}

    private static final Mechanism SHA_256 = new Mechanism("SCRAM-SHA-256", "SHA-256", "SHA256", 256);
    private static final Mechanism SHA_512 = new Mechanism("SCRAM-SHA-512", "SHA-512", "SHA512", 512);

    /** No password matches it. */
    private static final ScramCredential NOBODY =
            store(SHA_256, UUID.randomUUID().toString());

    private Passwords() {}

    /** The stored form of a password: one credential for each mechanism that a client may choose. */
    static List<ScramCredential> store(String password) {
        return List.of(store(SHA_256, password), store(SHA_512, password));
    }

    private static ScramCredential store(Mechanism mechanism, String password) {
        byte[] salt = salt(new BigInteger(SALT_BITS, RANDOM));
        return store(mechanism, salt, salted(mechanism, password, salt, ITERATIONS));
    }

    private static byte[] salt(BigInteger number) {
        return number.toString(Character.MAX_RADIX).getBytes(US_ASCII);
    }

    /**
     * The stored form of a password that a client has salted itself.
     *
     * @param mechanism such as {@code SCRAM-SHA-256}
     * @throws Refusal if the client has not salted it as Kafka's tools do by default: others could recognize the user
     */
    public static ScramCredential ofSalted(String mechanism, byte[] salt, int iterations, byte[] salted) {
        Mechanism known = mechanism.equals(SHA_512.name) ? SHA_512 : SHA_256;
        if (iterations != ITERATIONS) {
            throw Refusal.invalid("salt the password with " + ITERATIONS + " iterations, not " + iterations
                    + ": others would show that the user exists");
        }
        if (!SALT.matcher(new String(salt, ISO_8859_1)).matches()) {
            throw Refusal.invalid(
                    "choose a salt of 20 to 26 digits and small letters, as Kafka's tools do: others would"
                            + " show that the user exists");
        }
        if (salted.length != known.bits / Byte.SIZE) {
            throw Refusal.invalid("send a salted password of " + known.bits / Byte.SIZE + " bytes for " + known.name
                    + ", not " + salted.length);
        }
        return store(known, salt, salted);
    }

    private static ScramCredential store(Mechanism mechanism, byte[] salt, byte[] salted) {
        return ScramCredential.newBuilder()
                .setMechanism(mechanism.name)
                .setSalt(ByteString.copyFrom(salt))
                .setIterations(ITERATIONS)
                .setStoredKey(ByteString.copyFrom(storedKey(mechanism, salted)))
                .setServerKey(ByteString.copyFrom(hmac(mechanism, salted, "Server Key")))
                .build();
    }

    /** Whether they have the form that this class stores. With others, a login could fail or take minutes. */
    static boolean areStored(List<ScramCredential> credentials) {
        return credentials.size() <= 2
                && credentials.stream()
                        .allMatch(one -> one.getIterations() == ITERATIONS
                                && !one.getSalt().isEmpty());
    }

    static ByteString newSecret() {
        byte[] secret = new byte[SECRET_BYTES];
        RANDOM.nextBytes(secret);
        return ByteString.copyFrom(secret);
    }

    /**
     * What a client needs to prove that it knows a user's password. For a user that does not exist or has no password, it looks the same and
     * takes as long, but no password matches it.
     *
     * @param clusterSecret the same on all nodes, so that all show the same salt
     * @param user null if there is none with this name
     * @param mechanism as SCRAM names it, such as {@code SCRAM-SHA-256}
     */
    static ScramCredential credential(ByteString clusterSecret, String name, @Nullable UserRow user, String mechanism) {
        byte[] secret =
                clusterSecret.isEmpty() ? new byte[1] : clusterSecret.toByteArray(); // there are no passwords yet
        BigInteger number = new BigInteger(1, hmac(SHA_256, secret, "salt " + mechanism + " " + name));
        ByteString unknownKey = ByteString.copyFrom(
                hmac(mechanism.equals(SHA_512.name) ? SHA_512 : SHA_256, secret, "key " + mechanism + " " + name));
        ScramCredential madeUp = ScramCredential.newBuilder()
                .setMechanism(mechanism)
                .setSalt(ByteString.copyFrom(salt(number.mod(BigInteger.ONE.shiftLeft(SALT_BITS)))))
                .setIterations(ITERATIONS)
                .setStoredKey(unknownKey)
                .setServerKey(unknownKey)
                .build();
        return user == null
                ? madeUp
                : user.getCredentialsList().stream()
                        .filter(one -> one.getMechanism().equals(mechanism))
                        .findFirst()
                        .orElse(madeUp);
    }

    /** Whether the credential for SCRAM-SHA-256 was created from this password. Takes as long if there is none. */
    static boolean matches(String password, List<ScramCredential> credentials) {
        ScramCredential credential = credentials.stream()
                .filter(one -> one.getMechanism().equals(SHA_256.name))
                .findFirst()
                .orElse(NOBODY);
        byte[] salted = salted(SHA_256, password, credential.getSalt().toByteArray(), credential.getIterations());
        return MessageDigest.isEqual(
                storedKey(SHA_256, salted), credential.getStoredKey().toByteArray());
    }

    private static byte[] salted(Mechanism mechanism, String password, byte[] salt, int iterations) {
        try {
            return SecretKeyFactory.getInstance("PBKDF2WithHmac" + mechanism.hash)
                    .generateSecret(new PBEKeySpec(password.toCharArray(), salt, iterations, mechanism.bits))
                    .getEncoded();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every Java runtime has " + mechanism.name, e);
        }
    }

    private static byte[] storedKey(Mechanism mechanism, byte[] salted) {
        try {
            return MessageDigest.getInstance(mechanism.digest).digest(hmac(mechanism, salted, "Client Key"));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every Java runtime has " + mechanism.digest, e);
        }
    }

    private static byte[] hmac(Mechanism mechanism, byte[] key, String text) {
        String algorithm = "Hmac" + mechanism.hash;
        try {
            Mac mac = Mac.getInstance(algorithm);
            mac.init(new SecretKeySpec(key, algorithm));
            return mac.doFinal(text.getBytes(UTF_8));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every Java runtime has " + algorithm, e);
        }
    }
}

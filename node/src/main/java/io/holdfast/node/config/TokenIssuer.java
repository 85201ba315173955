package io.holdfast.node.config;

import io.holdfast.consensus.metadata.Users;
import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * An identity provider whose JSON Web Tokens identify users.
 *
 * @param keys its public keys (a JWK set): a file, an address, or {@link #DISCOVER}
 * @param authority signs the provider's TLS certificate; null for Java's trust store
 * @param audienceClaim must list the audience
 * @param userPrefix is put before the names of its users and roles
 * @param rolesClaim empty if its users are created by hand
 * @param administratorRole the value of that claim that makes an administrator; empty if none does
 * @param clockSkew for how long a token is still accepted after its expiry
 */
public record TokenIssuer(
        String issuer,
        String keys,
        @Nullable Path authority,
        String audience,
        String audienceClaim,
        String userClaim,
        String userPrefix,
        String rolesClaim,
        String administratorRole,
        Duration clockSkew) {
    /** The address of the keys is in the issuer's configuration (OpenID Connect Discovery). */
    public static final String DISCOVER = "discover";

    /** Whether the prefix keeps the provider's users and groups apart from {@code admin} and {@code administrator}. */
    public boolean hasOwnNames() {
        return !Users.ADMINISTRATOR.startsWith(userPrefix);
    }

    /** Whether a text is an address, and not the name of a file. */
    public static boolean isAddress(String text) {
        return text.startsWith("https://") || text.startsWith("http://");
    }
}

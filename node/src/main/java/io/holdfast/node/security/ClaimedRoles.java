package io.holdfast.node.security;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.escape.Escaper;
import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;
import com.google.common.net.PercentEscaper;
import com.google.protobuf.ByteString;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.proc.BadJWTException;
import io.holdfast.consensus.metadata.Users;
import io.holdfast.node.config.TokenIssuer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Turns the groups in a token into roles. */
final class ClaimedRoles {
    /** Their value is one text with spaces between the names (RFC 8693, 4.2). */
    private static final Set<String> SCOPES = Set.of("scope", "scp");

    /** Leaves what the name of a role may have, and so maps no two groups to one role. */
    private static final Escaper ESCAPER = new PercentEscaper("._@:|/+=#'~-", false);

    private ClaimedRoles() {}

    /** @param name of a claim, or a path with dots, such as {@code realm_access.roles} */
    static List<String> read(JWTClaimsSet claims, String name) throws BadJWTException {
        Object value = find(claims.getClaims(), name);
        if (value instanceof String text) {
            return SCOPES.contains(name) ? List.of(text.split(" ")) : List.of(text);
        }
        List<String> names = new ArrayList<>();
        for (Object item : value == null ? List.of() : value instanceof List<?> list ? list : List.of(value)) {
            if (!(item instanceof String text)) {
                throw new BadJWTException("its claim " + name + " is neither a text nor a list of texts");
            }
            names.add(text);
        }
        return names;
    }

    /**
     * Whether the token only says that the claim exists elsewhere (OpenID Connect Core, 5.6.2). Entra ID does that above 200 groups, or
     * sends {@code hasgroups}.
     */
    static boolean areOmitted(JWTClaimsSet claims, String name) {
        boolean isElsewhere = claims.getClaim("_claim_names") instanceof Map<?, ?> elsewhere
                && elsewhere.keySet().stream().anyMatch(claim -> (name + ".").startsWith(claim + "."));
        boolean hasGroups = name.equals("groups")
                && String.valueOf(claims.getClaim("hasgroups")).equals("true");
        return (isElsewhere || hasGroups) && find(claims.getClaims(), name) == null;
    }

    /** The name of a claim can have dots itself, as addresses do. */
    private static @Nullable Object find(Map<?, ?> claims, String path) {
        Object whole = claims.get(path);
        for (int dot = path.indexOf('.'); whole == null && dot >= 0; dot = path.indexOf('.', dot + 1)) {
            if (claims.get(path.substring(0, dot)) instanceof Map<?, ?> inner) {
                whole = find(inner, path.substring(dot + 1));
            }
        }
        return whole;
    }

    /** Only the roles that have permissions: people can be in hundreds of other groups. */
    static SortedSet<String> withPermissions(VerifiedToken token, Users users) {
        TokenIssuer issuer = token.issuer();
        SortedSet<String> roles = new TreeSet<>();
        for (String group : token.claimedRoles()) {
            if (!group.isEmpty() && group.equals(issuer.administratorRole())) {
                roles.add(Users.ADMINISTRATOR);
            }
            String role = name(issuer, group);
            if (!users.permissionsOf(Users.ROLE + role).isEmpty()) {
                roles.add(role);
            }
        }
        return roles;
    }

    /** Of all groups, in any order. */
    static ByteString hash(VerifiedToken token) {
        Hasher hasher = Hashing.sha256().newHasher();
        new TreeSet<>(token.claimedRoles())
                .forEach(group -> hasher.putInt(group.length()).putUnencodedChars(group));
        return ByteString.copyFrom(hasher.hash().asBytes());
    }

    static String name(TokenIssuer issuer, String group) {
        // The escaper fails on half of a surrogate pair, which JSON can express.
        return issuer.userPrefix() + ESCAPER.escape(new String(group.getBytes(UTF_8), UTF_8));
    }
}

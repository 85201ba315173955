package io.holdfast.node.security;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.escape.Escaper;
import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;
import com.google.common.net.PercentEscaper;
import com.google.protobuf.ByteString;
import io.holdfast.consensus.metadata.Users;
import io.holdfast.node.config.TokenIssuer;
import java.util.SortedSet;
import java.util.TreeSet;

/** Turns the groups in a token into roles. */
final class ClaimedRoles {
    /** Leaves what the name of a role may have, and so maps no two groups to one role. */
    private static final Escaper ESCAPER = new PercentEscaper("._@:|/+=#'~-", false);

    private ClaimedRoles() {}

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

package io.holdfast.client;

import io.holdfast.client.grpc.SecurityMessages;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A user or a role, as files, backups and mirrors copy it. A role has only a name, permissions and a source.
 *
 * @param name as in {@link Permission#grantee}
 * @param permissions without those that a user has through its roles
 * @param account null for a role
 * @param source the id of the cluster from which it was copied; empty if it was not
 */
public record Grantee(
        String name, Set<Permission> permissions, @Nullable Account account, String source) {
    /** Begins the name of a role. */
    public static final String ROLE = "role:";

    /**
     * What only a user has.
     *
     * @param issuer see {@link User#issuer}
     * @param tokenIssued when the token was issued that has last changed the roles
     * @param version see {@link User#version}; 0 for a new user
     */
    public record Account(
            List<String> roles, UserLimits limits, String issuer, Instant tokenIssued, Secrets secrets, long version) {
        /** That of a new user. */
        public static final Account NEW =
                new Account(List.of(), new UserLimits(0, 0, 0, 0), "", Instant.EPOCH, new Secrets("", false, null), 0);

        public Account {
            roles = List.copyOf(roles);
        }
    }

    /**
     * The password and the API keys of a user.
     *
     * @param id changes with them, and tells nothing about them; empty if there are none
     * @param areCopied whether they came from the source
     * @param hashes in a form that only nodes read. Null in an export without them, and in an import that keeps them
     */
    public record Secrets(
            String id, boolean areCopied, @Nullable String hashes) {
        @Override
        public String toString() {
            return "secrets " + id;
        }
    }

    public Grantee {
        permissions = Set.copyOf(permissions);
    }

    /** @param exported an item of {@link SecurityAdmin#exportGrantees} */
    public static Grantee decode(byte[] exported) {
        return SecurityMessages.grantee(exported);
    }
}

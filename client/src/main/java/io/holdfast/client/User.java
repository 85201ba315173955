package io.holdfast.client;

import java.time.Instant;
import java.util.List;

/**
 * A user of the cluster.
 *
 * @param roles users with the role {@code administrator} can do everything
 * @param hasPassword whether it can connect with a password
 * @param version rises with each change of the user; see {@link UserUpdate#ifVersion}
 * @param issuer the identity provider whose tokens set the roles; empty if an administrator does
 */
public record User(
        String name,
        List<String> roles,
        boolean hasPassword,
        List<ApiKey> apiKeys,
        UserLimits limits,
        Instant created,
        long version,
        String issuer) {

    public User {
        roles = List.copyOf(roles);
        apiKeys = List.copyOf(apiKeys);
    }
}

package io.holdfast.node.security;

import io.holdfast.consensus.FutureFailures;
import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.metadata.Users;
import io.holdfast.internal.v1.MetadataReply;
import io.holdfast.internal.v1.MetadataResult;
import io.holdfast.internal.v1.UserRow;
import io.holdfast.node.metadata.ClusterState;
import io.holdfast.node.metadata.MetadataClient;
import io.holdfast.record.Truncation;
import io.holdfast.v1.ErrorReason;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates the users of identity providers at their first login, and gives each the roles of its newest token. Only a change is written, so
 * other logins need no majority. A user that was created by hand stays as it is. Any thread.
 */
final class ProviderUsers {
    private static final Logger LOG = LoggerFactory.getLogger(ProviderUsers.class);
    private static final int ROLES_MAX = 100;
    private static final int WRITES_MAX = 100;
    private static final int ATTEMPTS = 3;
    private static final int ROLES_CHARACTERS_SHOWN = 300;
    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final String STORING = "stores the roles of the user";

    private final ClusterState state;
    private final MetadataClient metadata;
    private final LoginWait wait;
    private final Map<String, CompletableFuture<Void>> writes = new ConcurrentHashMap<>();

    /** A token, and what this node has made of it. */
    static final class Claim {
        private final VerifiedToken token;
        /** The roles that the token had at its last login. */
        private volatile @Nullable List<String> given;

        Claim(VerifiedToken token) {
            this.token = token;
        }

        VerifiedToken token() {
            return token;
        }
    }

    ProviderUsers(ClusterState state, MetadataClient metadata, LoginWait wait) {
        this.state = state;
        this.metadata = metadata;
        this.wait = wait;
    }

    /**
     * Returns when the user has the roles of this token, or those of a newer one.
     *
     * @throws Refusal UNAUTHENTICATED if the token can create no user; another reason if the change is not stored yet
     */
    void follow(Claim claim) {
        for (int attempt = 0; ; attempt++) {
            Users users = state.image().users();
            List<String> roles = List.copyOf(ClaimedRoles.withPermissions(claim.token, users));
            UserRow before = users.get(claim.token.user());
            if (before != null && !isOutdated(before, claim, roles)) {
                claim.given = roles;
                return;
            }
            if (attempt == ATTEMPTS) {
                throw LoginWait.later(STORING);
            }
            state.checkLoaded();
            try {
                store(changed(before, claim.token, roles, users));
            } catch (Refusal e) {
                throw e.isTemporary() ? e : Refusal.of(ErrorReason.ERROR_REASON_UNAUTHENTICATED, e.message());
            }
        }
    }

    /** Tokens of the same second are equally new. Each sets its roles once, or they would replace each other's at every call. */
    private static boolean isOutdated(UserRow user, Claim claim, List<String> roles) {
        long newerMs = claim.token.issuedMs() - user.getTokenIssuedMs();
        return !user.getIssuer().isEmpty()
                && !roles.equals(user.getRolesList())
                && (newerMs > 0 || (newerMs == 0 && !roles.equals(claim.given)));
    }

    private static UserRow changed(@Nullable UserRow before, VerifiedToken token, List<String> roles, Users users) {
        if (before == null) {
            UserChanges.checkUser(token.user());
            if (roles.isEmpty()) {
                throw withoutRole(token);
            }
            if (!users.hasRoomForProviderUser()) {
                throw Refusal.invalid(Users.TOO_MANY_OF_PROVIDERS);
            }
        }
        if (roles.size() > ROLES_MAX) {
            throw Refusal.invalid(
                    "leave some groups: a token can give at most " + ROLES_MAX + " roles with permissions");
        }
        return (before == null ? UserRow.newBuilder().setName(token.user()) : before.toBuilder())
                .clearRoles()
                .addAllRoles(roles)
                .setIssuer(token.issuer().issuer())
                .setTokenIssuedMs(token.issuedMs())
                .build();
    }

    private static Refusal withoutRole(VerifiedToken token) {
        String roles = token.claimedRoles().stream()
                .map(group -> Users.ROLE + ClaimedRoles.name(token.issuer(), group))
                .collect(Collectors.joining(", "));
        return Refusal.invalid(
                roles.isEmpty()
                        ? "join a group at the identity provider: the token of user '" + token.user()
                                + "' has none in its claim " + token.issuer().rolesClaim()
                        : "ask an administrator to grant a permission to one of the roles of user '" + token.user()
                                + "': " + Truncation.abbreviate(roles, ROLES_CHARACTERS_SHOWN));
    }

    /** Also returns if another change of the user came first. */
    private void store(UserRow user) {
        CompletableFuture<Void> own = new CompletableFuture<>();
        if (writes.size() >= WRITES_MAX) {
            throw LoginWait.later(STORING);
        }
        CompletableFuture<Void> other = writes.putIfAbsent(user.getName(), own);
        if (other == null) {
            FutureFailures.caught(() -> metadata.submit(UserChanges.putUser(user, user.getVersion()), TIMEOUT))
                    .thenCompose(reply -> stored(user, reply))
                    .whenComplete((ok, failure) -> {
                        writes.remove(user.getName());
                        FutureFailures.completeOrFail(own, ok, failure);
                    });
        }
        CompletableFuture<Void> write = other == null ? own : other;
        wait.await(write, STORING);
        try {
            write.join();
        } catch (CompletionException e) {
            // Whatever has become of the user, the client's own request has not begun.
            throw FutureFailures.of(e) instanceof Refusal refusal && !refusal.isTemporary()
                    ? refusal
                    : LoginWait.later(STORING);
        }
    }

    private CompletableFuture<Void> stored(UserRow user, MetadataReply reply) {
        if (reply.getResult() == MetadataResult.METADATA_RESULT_INVALID) {
            throw Refusal.invalid(reply.getMessage());
        }
        if (reply.hasUser()) {
            LOG.info("a token of {} gives user {} the roles {}", user.getIssuer(), user.getName(), user.getRolesList());
        }
        return metadata.appliedEverywhere(reply.getIndex());
    }
}

package io.holdfast.node.security;

import com.google.protobuf.ByteString;
import io.holdfast.consensus.FutureFailures;
import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.metadata.FeatureLevel;
import io.holdfast.consensus.metadata.MetadataImage;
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
 * Creates the users of identity providers at their first login, and gives each the roles of its newest token. Only a change of its groups
 * is written, and only a change of its roles needs a majority. A user that was created by hand, or by another provider, stays as it is. Any thread.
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
        private final ByteString groupsHash;
        /** The roles that the token had at its last login. */
        private volatile @Nullable List<String> given;

        Claim(VerifiedToken token) {
            this.token = token;
            this.groupsHash = ClaimedRoles.hash(token);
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
     * @throws Refusal UNAUTHENTICATED if the token can create no user, or omits its groups; another reason if the change is not stored yet
     */
    void follow(Claim claim) {
        for (int attempt = 0; ; attempt++) {
            MetadataImage image = state.image();
            List<String> roles = List.copyOf(ClaimedRoles.withPermissions(claim.token, image.users()));
            UserRow before = image.users().get(claim.token.user());
            if (before != null
                    && !before.getIssuer().equals(claim.token.issuer().issuer())) {
                return;
            }
            if (claim.token.omitsRoles()) {
                state.checkLoaded();
                throw Refusal.of(
                        ErrorReason.ERROR_REASON_UNAUTHENTICATED,
                        "let the identity provider send only the groups of this application: it has left the claim "
                                + claim.token.issuer().rolesClaim() + " out of the token of user '"
                                + claim.token.user() + "', as it does for too many groups");
            }
            if (before != null && !isOutdated(before, claim, roles)) {
                if (hasNewerGroups(before, claim)) {
                    remember(claim, changed(before, claim, roles, image));
                }
                claim.given = roles;
                return;
            }
            if (attempt == ATTEMPTS) {
                throw LoginWait.later(STORING);
            }
            state.checkLoaded();
            try {
                await(write(changed(before, claim, roles, image)));
            } catch (Refusal e) {
                throw e.isTemporary() ? e : Refusal.of(ErrorReason.ERROR_REASON_UNAUTHENTICATED, e.message());
            }
        }
    }

    /** Tokens of the same second are equally new. Each sets its roles once, or they would replace each other's at every call. */
    private static boolean isOutdated(UserRow user, Claim claim, List<String> roles) {
        long newerMs = claim.token.issuedMs() - user.getTokenIssuedMs();
        return !roles.equals(user.getRolesList()) && (newerMs > 0 || (newerMs == 0 && !roles.equals(claim.given)));
    }

    /** A group without permissions can get some later. An older token that still lists it must not give its role then. */
    private static boolean hasNewerGroups(UserRow user, Claim claim) {
        return claim.token.issuedMs() > user.getTokenIssuedMs() && !claim.groupsHash.equals(user.getTokenGroupsHash());
    }

    /** The user has the right roles, so the login succeeds without a majority too. Only the first use of a token waits. */
    private void remember(Claim claim, UserRow user) {
        try {
            CompletableFuture<Void> write = write(user);
            if (claim.given == null) {
                await(write);
            }
        } catch (Refusal e) {
            LOG.debug("the next call of user {} stores its token: {}", user.getName(), e.message());
        }
    }

    private static UserRow changed(@Nullable UserRow before, Claim claim, List<String> roles, MetadataImage image) {
        VerifiedToken token = claim.token;
        if (before == null) {
            UserChanges.checkUser(token.user());
            if (roles.isEmpty()) {
                throw withoutRole(token);
            }
            if (!image.users().hasRoomForProviderUser()) {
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
                .setTokenGroupsHash(image.supports(FeatureLevel.SIXTH) ? claim.groupsHash : ByteString.EMPTY)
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

    /** Also completes if another change of the user came first. */
    private CompletableFuture<Void> write(UserRow user) {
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
        return other == null ? own : other;
    }

    private void await(CompletableFuture<Void> write) {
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

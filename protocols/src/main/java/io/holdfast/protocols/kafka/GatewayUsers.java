package io.holdfast.protocols.kafka;

import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.metadata.Users;
import io.holdfast.internal.v1.ScramCredential;
import io.holdfast.internal.v1.UserRow;
import io.holdfast.node.metadata.ClusterState;
import io.holdfast.node.request.AccessControl;
import io.holdfast.node.request.Need;
import io.holdfast.node.request.NodeContext;
import io.holdfast.node.request.RequestContext;
import io.holdfast.node.security.UserChanges;
import io.holdfast.v1.Action;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.Permission;
import io.holdfast.v1.UserLimits;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** Shows users, and changes their passwords, for Kafka's admin clients. A change completes when all available nodes know it. Any thread. */
public final class GatewayUsers {
    /** Begins the name of a role where it is the grantee of a permission. */
    public static final String ROLE = Users.ROLE;

    private static final Need ADMINISTER = Need.cluster(Action.ACTION_ALTER);

    private final ClusterState state;
    private final AccessControl access;
    private final UserChanges changes;

    /** @param passwords the iterations of the user's password for each mechanism of SCRAM; empty if it has none */
    public record UserView(String name, UserLimits limits, Map<String, Integer> passwords) {}

    GatewayUsers(NodeContext node) {
        this.state = node.state();
        this.access = node.access();
        this.changes = new UserChanges(node);
    }

    /**
     * All users, by name.
     *
     * @throws Refusal if the caller may not list them
     */
    public Map<String, UserView> list(RequestContext context) {
        access.check(context, "ListUsers", ADMINISTER);
        Map<String, UserView> all = new LinkedHashMap<>();
        state.image().users().byName().forEach((name, user) -> {
            Map<String, Integer> passwords = new LinkedHashMap<>();
            user.getCredentialsList().forEach(one -> passwords.put(one.getMechanism(), one.getIterations()));
            all.put(name, new UserView(name, user.getLimits(), passwords));
        });
        return all;
    }

    /**
     * Whether the grantee of a permission has it, or a wider one.
     *
     * @throws Refusal if the caller may not list permissions
     */
    public boolean isGranted(RequestContext context, Permission wanted) {
        access.check(context, "ListPermissions", ADMINISTER);
        Need need = new Need(wanted.getAction(), wanted.getResourceType(), wanted.getResource());
        return state.image().users().permissionsOf(wanted.getGrantee()).stream()
                .filter(held -> held.getResourceType() == need.type())
                .anyMatch(held -> AccessControl.allows(state.image(), held, need));
    }

    /**
     * Replaces the password of a user for all mechanisms, so that nobody can use the old one. Creates the user if it does not exist.
     *
     * @throws Refusal if the caller may not change users, or the name is invalid
     */
    public CompletableFuture<Void> setPassword(RequestContext context, String user, List<SaltedPassword> salted) {
        access.check(context, "UpdateUser", ADMINISTER);
        List<ScramCredential> credentials =
                salted.stream().map(one -> one.credential).toList();
        return changes.changeOrCreate(context, user, before -> with(before, credentials))
                .thenRun(() -> {});
    }

    /**
     * Deletes the password of a user for some mechanisms. Fails with USER_NOT_FOUND if it has none for one of them.
     *
     * @throws Refusal if the caller may not change users
     */
    public CompletableFuture<Void> deletePassword(RequestContext context, String user, List<String> mechanisms) {
        access.check(context, "UpdateUser", ADMINISTER);
        return changes.change(context, user, before -> without(before, mechanisms))
                .thenRun(() -> {});
    }

    private static UserRow without(UserRow user, List<String> mechanisms) {
        List<ScramCredential> left = new ArrayList<>(user.getCredentialsList());
        for (String mechanism : mechanisms) {
            if (!left.removeIf(one -> one.getMechanism().equals(mechanism))) {
                throw Refusal.of(
                        ErrorReason.ERROR_REASON_USER_NOT_FOUND,
                        "check the mechanism: user '" + user.getName() + "' has no password for " + mechanism);
            }
        }
        return with(user, left);
    }

    private static UserRow with(UserRow user, List<ScramCredential> credentials) {
        return user.toBuilder()
                .clearCredentials()
                .addAllCredentials(credentials)
                .build();
    }
}

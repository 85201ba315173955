package io.holdfast.consensus.metadata;

import io.holdfast.internal.v1.MetadataCommand;
import io.holdfast.internal.v1.UserRow;
import io.holdfast.v1.Action;
import io.holdfast.v1.ResourceType;
import java.util.Set;

/** The users who can change users and permissions. A cluster keeps at least one, because only they can make another. */
public final class Administrators {
    /** The refusal of a command that {@link #removesLast}. */
    public static final String LAST = "give another user the role " + Users.ADMINISTRATOR
            + " first: after this change, no user could change users and permissions";

    private Administrators() {}

    /** Whether the user has the role, or may alter the cluster and so take the role. */
    public static boolean includes(Users users, UserRow user) {
        return user.getRolesList().contains(Users.ADMINISTRATOR)
                || altersCluster(users, user.getName())
                || user.getRolesList().stream().anyMatch(role -> altersCluster(users, Users.ROLE + role));
    }

    private static boolean altersCluster(Users users, String grantee) {
        return users.permissionsOf(grantee).stream()
                .anyMatch(one -> one.getAction() == Action.ACTION_ALTER
                        && one.getResourceType() == ResourceType.RESOURCE_TYPE_CLUSTER);
    }

    /** False if an identity provider takes the role away: a refusal would leave it with a user who has lost the group. */
    public static boolean removesLast(Users users, MetadataCommand command) {
        Users after = switch (command.getCommandCase()) {
            case PUT_USER -> {
                UserRow user = command.getPutUser().getUser();
                UserRow before = users.get(user.getName());
                boolean mayLose = before != null
                        && includes(users, before)
                        && (user.getIssuer().isEmpty() || !user.getIssuer().equals(before.getIssuer()));
                yield mayLose ? users.with(user) : users;
            }
            case DELETE_USER -> users.without(command.getDeleteUser().getName());
            case CHANGE_PERMISSIONS ->
                command.getChangePermissions().getRevokedCount() == 0
                        ? users
                        : users.with(
                                command.getChangePermissions().getGrantedList(),
                                Set.copyOf(command.getChangePermissions().getRevokedList()));
            default -> users;
        };
        return after != users && !exist(after) && exist(users);
    }

    private static boolean exist(Users users) {
        return users.byName().values().stream().anyMatch(user -> includes(users, user));
    }
}

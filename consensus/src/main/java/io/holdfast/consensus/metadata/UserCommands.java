package io.holdfast.consensus.metadata;

import io.holdfast.internal.v1.ChangePermissionsCommand;
import io.holdfast.internal.v1.MetadataCommand;
import io.holdfast.internal.v1.MetadataResult;
import io.holdfast.internal.v1.PutUserCommand;
import io.holdfast.internal.v1.UserRow;
import io.holdfast.v1.Permission;
import java.util.HashSet;
import org.jspecify.annotations.Nullable;

/** The metadata commands about users and permissions. */
final class UserCommands {
    /** In the worst case, a node reads all permissions for each request. */
    private static final int PERMISSIONS_MAX = 100_000;

    private final MetadataImage image;
    private final Users users;
    private final CommandContext context;

    private UserCommands(MetadataImage image, CommandContext context) {
        this.image = image;
        this.users = image.users();
        this.context = context;
    }

    static @Nullable MetadataImage apply(MetadataImage image, MetadataCommand command, CommandContext context) {
        if (image.supports(FeatureLevel.SIXTH) && Administrators.removesLast(image.users(), command)) {
            context.refuse(Administrators.LAST);
            return image;
        }
        UserCommands commands = new UserCommands(image, context);
        return switch (command.getCommandCase()) {
            case PUT_USER -> commands.put(command.getPutUser());
            case DELETE_USER -> commands.delete(command.getDeleteUser().getName());
            case CHANGE_PERMISSIONS -> commands.change(command.getChangePermissions());
            default -> null;
        };
    }

    private MetadataImage put(PutUserCommand command) {
        UserRow existing = users.get(command.getUser().getName());
        if (existing == null && command.getExpectedVersion() != 0) {
            context.refuse(MetadataResult.METADATA_RESULT_USER_NOT_FOUND);
            return image;
        }
        if (existing != null && command.getExpectedVersion() == 0) {
            context.refuse(MetadataResult.METADATA_RESULT_USER_EXISTS);
            return image;
        }
        if (existing != null && existing.getVersion() != command.getExpectedVersion()) {
            context.refuse(MetadataResult.METADATA_RESULT_VERSION_MISMATCH);
            return image;
        }
        if (!command.getUser().getIssuer().isEmpty()
                && (existing == null || existing.getIssuer().isEmpty())
                && !users.hasRoomForProviderUser()) {
            context.refuse(Users.TOO_MANY_OF_PROVIDERS);
            return image;
        }
        UserRow user = command.getUser().toBuilder()
                .setCreatedMs(existing == null ? context.nowMs() : existing.getCreatedMs())
                .setVersion(context.index())
                .build();
        context.reply().setUser(user);
        return image.with(context.index(), users.withSecret(command.getSecret()).with(user));
    }

    private MetadataImage delete(String name) {
        if (users.get(name) == null) {
            context.refuse(MetadataResult.METADATA_RESULT_USER_NOT_FOUND);
            return image;
        }
        return image.with(context.index(), users.without(name));
    }

    private MetadataImage change(ChangePermissionsCommand command) {
        for (Permission permission : command.getGrantedList()) {
            String grantee = permission.getGrantee();
            if (!grantee.startsWith(Users.ROLE) && users.get(grantee) == null) {
                context.refuse(MetadataResult.METADATA_RESULT_USER_NOT_FOUND);
                context.reply().setMessage(grantee);
                return image;
            }
        }
        Users changed = users.with(command.getGrantedList(), new HashSet<>(command.getRevokedList()))
                .withRoleSources(command.getRoleSourcesList());
        if (Math.max(changed.permissions().size(), changed.roleSources().size()) > PERMISSIONS_MAX) {
            context.refuse("grant permissions to roles or for prefixes: the cluster has reached its limit of "
                    + PERMISSIONS_MAX);
            return image;
        }
        return changed.equals(users) ? image : image.with(context.index(), changed);
    }
}

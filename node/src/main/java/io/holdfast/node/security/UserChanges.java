package io.holdfast.node.security;

import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.metadata.Administrators;
import io.holdfast.consensus.metadata.FeatureLevel;
import io.holdfast.consensus.metadata.MetadataImage;
import io.holdfast.consensus.metadata.Users;
import io.holdfast.internal.v1.DeleteUserCommand;
import io.holdfast.internal.v1.MetadataCommand;
import io.holdfast.internal.v1.MetadataReply;
import io.holdfast.internal.v1.MetadataResult;
import io.holdfast.internal.v1.PutUserCommand;
import io.holdfast.internal.v1.UserRow;
import io.holdfast.node.request.NodeContext;
import io.holdfast.node.request.RequestContext;
import io.holdfast.v1.ErrorReason;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;

/**
 * Has the metadata group create, change and delete users. Each future completes when all available nodes know the change. Does not check
 * permissions. Any thread.
 */
public final class UserChanges {
    /** Also the groups of identity providers: see {@link ClaimedRoles}. */
    private static final Pattern NAME = Pattern.compile("[a-zA-Z0-9._@:|/+=#'~%-]{1,255}");
    /** Also the subjects of identity providers. Without the characters that end a cookie, separate a list or are a wildcard. */
    private static final Pattern USER_NAME = Pattern.compile("[a-zA-Z0-9._@:|/+=#'~-]{1,255}");

    private static final long NEW = 0;

    private final NodeContext node;

    public UserChanges(NodeContext node) {
        this.node = node;
    }

    public static void checkRole(String name) {
        if (!NAME.matcher(name).matches()) {
            throw Refusal.invalid("name a role with 1 to 255 characters of a-z A-Z 0-9 . _ - @ : | / + = # ' ~ %");
        }
    }

    static void checkUser(String name) {
        if (!USER_NAME.matcher(name).matches()) {
            throw Refusal.invalid("name a user with 1 to 255 characters of a-z A-Z 0-9 . _ - @ : | / + = # ' ~");
        }
        if (name.regionMatches(true, 0, Users.ROLE, 0, Users.ROLE.length())) {
            throw Refusal.invalid("choose another name for the user: '" + Users.ROLE + "' begins the name of a role");
        }
    }

    private static void checkStorable(UserRow user) {
        if (!user.getIssuer().isEmpty() && user.getCredentialsCount() + user.getApiKeysCount() > 0) {
            throw Refusal.invalid("use a token of " + user.getIssuer() + ": its user '" + user.getName()
                    + "' cannot have a password or an API key, which would outlast its groups");
        }
        if (user.getName().contains(":") && user.getCredentialsCount() > 0) {
            throw Refusal.invalid(
                    "use a token, an API key or a certificate: a user with a colon in its name cannot log in"
                            + " with a password");
        }
    }

    /** Fails with USER_EXISTS if there is a user with this name. */
    CompletableFuture<UserRow> create(RequestContext context, UserRow user) {
        checkStorable(user);
        return submit(context, putUser(user, NEW), user.getName()).thenApply(reply -> {
            if (reply.getResult() == MetadataResult.METADATA_RESULT_USER_EXISTS) {
                throw Refusal.of(
                        ErrorReason.ERROR_REASON_USER_EXISTS,
                        "choose another name, or update the user: '" + user.getName() + "' exists");
            }
            return reply.getUser();
        });
    }

    static MetadataCommand putUser(UserRow user, long expectedVersion) {
        return MetadataCommand.newBuilder()
                .setPutUser(PutUserCommand.newBuilder()
                        .setUser(user)
                        .setExpectedVersion(expectedVersion)
                        .setSecret(Passwords.newSecret()))
                .build();
    }

    private CompletableFuture<MetadataReply> submit(RequestContext context, MetadataCommand command, String user) {
        return submit(node, context, command).thenCompose(reply -> {
            switch (reply.getResult()) {
                case METADATA_RESULT_USER_NOT_FOUND -> throw notFound(user);
                case METADATA_RESULT_INVALID -> throw Refusal.invalid(reply.getMessage());
                default -> {
                    return node.metadata().appliedEverywhere(reply.getIndex()).thenApply(ok -> reply);
                }
            }
        });
    }

    /** Below feature level 6, the metadata group would remove the last administrator. */
    static CompletableFuture<MetadataReply> submit(NodeContext node, RequestContext context, MetadataCommand command) {
        MetadataImage image = node.state().image();
        return !image.supports(FeatureLevel.SIXTH) && Administrators.removesLast(image.users(), command)
                ? CompletableFuture.failedFuture(Refusal.invalid(Administrators.LAST))
                : node.metadata().submit(command, context.left());
    }

    static Refusal notFound(String user) {
        return Refusal.of(
                ErrorReason.ERROR_REASON_USER_NOT_FOUND, "check the name: user '" + user + "' does not exist");
    }

    /** Reads a user, changes it and writes it back. Starts again if another request has changed it meanwhile. */
    public CompletableFuture<UserRow> change(RequestContext context, String name, UnaryOperator<UserRow> change) {
        return change(context, name, false, change);
    }

    /** The same, but creates the user if it does not exist. */
    public CompletableFuture<UserRow> changeOrCreate(
            RequestContext context, String name, UnaryOperator<UserRow> change) {
        checkUser(name);
        return change(context, name, true, change);
    }

    private CompletableFuture<UserRow> change(
            RequestContext context, String name, boolean creates, UnaryOperator<UserRow> change) {
        return node.metadata().current(context.left()).thenCompose(image -> {
            UserRow before = image.users().get(name);
            if (before == null && !creates) {
                throw notFound(name);
            }
            UserRow row = before == null ? UserRow.newBuilder().setName(name).build() : before;
            UserRow after = change.apply(row);
            checkStorable(after);
            return submit(context, putUser(after, row.getVersion()), name)
                    .thenCompose(reply -> switch (reply.getResult()) {
                        case METADATA_RESULT_VERSION_MISMATCH, METADATA_RESULT_USER_EXISTS ->
                            change(context, name, creates, change);
                        default -> CompletableFuture.completedFuture(reply.getUser());
                    });
        });
    }

    CompletableFuture<MetadataReply> delete(RequestContext context, String name) {
        return submit(
                context,
                MetadataCommand.newBuilder()
                        .setDeleteUser(DeleteUserCommand.newBuilder().setName(name))
                        .build(),
                name);
    }
}

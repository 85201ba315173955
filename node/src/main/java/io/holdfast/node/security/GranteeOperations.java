package io.holdfast.node.security;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.util.Timestamps;
import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.metadata.Users;
import io.holdfast.internal.v1.ChangePermissionsCommand;
import io.holdfast.internal.v1.RoleSource;
import io.holdfast.internal.v1.UserRow;
import io.holdfast.node.request.Need;
import io.holdfast.node.request.NodeContext;
import io.holdfast.node.request.RequestContext;
import io.holdfast.node.request.UpdateMask;
import io.holdfast.v1.Action;
import io.holdfast.v1.ExportGranteesRequest;
import io.holdfast.v1.ExportGranteesResponse;
import io.holdfast.v1.Grantee;
import io.holdfast.v1.ImportGranteeRequest;
import io.holdfast.v1.ImportGranteeResponse;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;

/** The operations of SecurityService with which files, backups and mirrors read and write users and roles. */
final class GranteeOperations {
    /** A page ends with the grantee that reaches this size. */
    private static final int PAGE_BYTES = 1 << 20;

    private static final int SOURCE_CHARACTERS_MAX = 1_000;

    private final NodeContext node;
    private final UserChanges changes;
    private final PermissionOperations permissions;

    GranteeOperations(NodeContext node, PermissionOperations permissions) {
        this.node = node;
        this.changes = new UserChanges(node);
        this.permissions = permissions;
    }

    /** A copy deletes what the export lacks, so it must be current. Only a caller that accepts any replica gets this node's view. */
    CompletableFuture<ExportGranteesResponse> export(RequestContext context, ExportGranteesRequest request) {
        node.access().checkQuietly(context, "ExportGrantees", List.of(Need.cluster(Action.ACTION_ALTER)));
        return (context.acceptsAnyReplica()
                        ? CompletableFuture.completedFuture(node.state().image())
                        : node.metadata().current(context.left()))
                .thenApplyAsync(image -> page(image.users(), request), node.executor());
    }

    private ExportGranteesResponse page(Users users, ExportGranteesRequest request) {
        NavigableSet<String> names = new TreeSet<>(users.byName().keySet());
        names.addAll(users.permissions().keySet());
        names.addAll(users.roleSources().keySet());
        ExportGranteesResponse.Builder page =
                ExportGranteesResponse.newBuilder().setHeader(node.headers().header());
        long bytes = 0;
        for (String name : names.tailSet(request.getPageToken(), true)) {
            if (bytes >= PAGE_BYTES) {
                return page.setNextPageToken(name).build();
            }
            Grantee one = grantee(users, name, request.getWithSecrets());
            page.addGrantees(one);
            bytes += one.getSerializedSize();
        }
        return page.build();
    }

    private static Grantee grantee(Users users, String name, boolean withSecrets) {
        Grantee.Builder grantee = Grantee.newBuilder().setName(name).addAllPermissions(users.permissionsOf(name));
        UserRow user = users.get(name);
        if (user == null) {
            return grantee.setSource(users.roleSources().getOrDefault(name, "")).build();
        }
        if (withSecrets) {
            grantee.setSecrets(UserRow.newBuilder()
                    .addAllCredentials(user.getCredentialsList())
                    .addAllApiKeys(user.getApiKeysList())
                    .build()
                    .toByteString());
        }
        return grantee.addAllRoles(user.getRolesList())
                .setLimits(user.getLimits())
                .setIssuer(user.getIssuer())
                .setTokenIssued(Timestamps.fromMillis(user.getTokenIssuedMs()))
                .setSource(user.getSource())
                .setHasCopiedSecrets(user.getHasCopiedSecrets())
                .setSecretsId(secretsId(user))
                .setVersion(user.getVersion())
                .build();
    }

    /** Each new password has a new salt, and each new key a new id. Both are public. */
    private static ByteString secretsId(UserRow user) {
        if (user.getCredentialsCount() + user.getApiKeysCount() == 0) {
            return ByteString.EMPTY;
        }
        Hasher hasher = Hashing.sha256().newHasher();
        user.getCredentialsList().forEach(one -> hasher.putBytes(one.getSalt().toByteArray()));
        user.getApiKeysList().forEach(key -> hasher.putString(key.getKeyId(), UTF_8));
        return ByteString.copyFrom(hasher.hash().asBytes());
    }

    CompletableFuture<ImportGranteeResponse> importOne(RequestContext context, ImportGranteeRequest request) {
        Grantee grantee = request.getGrantee();
        if (Math.max(grantee.getSource().length(), grantee.getIssuer().length()) > SOURCE_CHARACTERS_MAX) {
            throw Refusal.invalid(
                    "name the source and the issuer with at most " + SOURCE_CHARACTERS_MAX + " characters");
        }
        CompletableFuture<?> stored =
                grantee.getName().startsWith(Users.ROLE) ? importRole(context, grantee) : importUser(context, grantee);
        return stored.thenApply(ok -> ImportGranteeResponse.newBuilder()
                .setHeader(node.headers().header())
                .build());
    }

    private CompletableFuture<Void> importRole(RequestContext context, Grantee role) {
        UserChanges.checkRole(role.getName().substring(Users.ROLE.length()));
        return permissions.submit(
                context,
                ChangePermissionsCommand.newBuilder()
                        .addRoleSources(RoleSource.newBuilder()
                                .setGrantee(role.getName())
                                .setSource(role.getSource()))
                        .build());
    }

    private CompletableFuture<UserRow> importUser(RequestContext context, Grantee user) {
        user.getRolesList().forEach(UserChanges::checkRole);
        if (!Timestamps.isValid(user.getTokenIssued())) {
            throw Refusal.invalid("send a valid time as token_issued");
        }
        UserRow secrets = secrets(user);
        return changes.changeOrCreate(context, user.getName(), before -> {
            if (before.getVersion() != user.getVersion()) {
                throw UpdateMask.versionMismatch(
                        "user", "'" + user.getName() + "'", before.getVersion(), user.getVersion());
            }
            return (user.hasSecrets() ? secrets : before)
                    .toBuilder()
                            .setName(user.getName())
                            .clearRoles()
                            .addAllRoles(new LinkedHashSet<>(user.getRolesList()))
                            .setLimits(user.getLimits())
                            .setIssuer(user.getIssuer())
                            .setTokenIssuedMs(Timestamps.toMillis(user.getTokenIssued()))
                            .clearTokenGroupsHash()
                            .setSource(user.getSource())
                            .setHasCopiedSecrets(user.getHasCopiedSecrets())
                            .build();
        });
    }

    private static UserRow secrets(Grantee user) {
        try {
            UserRow sent = UserRow.parseFrom(user.getSecrets());
            if (sent.getApiKeysCount() <= UserOperations.API_KEYS_MAX
                    && Passwords.areStored(sent.getCredentialsList())) {
                return UserRow.newBuilder()
                        .addAllCredentials(sent.getCredentialsList())
                        .addAllApiKeys(sent.getApiKeysList())
                        .build();
            }
        } catch (InvalidProtocolBufferException e) {
            // The refusal is the same.
        }
        throw Refusal.invalid("send the secrets of user '" + user.getName() + "' as ExportGrantees has returned them");
    }
}

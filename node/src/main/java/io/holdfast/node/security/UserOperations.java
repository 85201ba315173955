package io.holdfast.node.security;

import com.google.protobuf.util.Durations;
import com.google.protobuf.util.Timestamps;
import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.metadata.Users;
import io.holdfast.internal.v1.ApiKeyRow;
import io.holdfast.internal.v1.UserRow;
import io.holdfast.node.request.ApiService;
import io.holdfast.node.request.Bounds;
import io.holdfast.node.request.NodeContext;
import io.holdfast.node.request.Page;
import io.holdfast.node.request.RequestContext;
import io.holdfast.node.request.UpdateMask;
import io.holdfast.record.WallClock;
import io.holdfast.v1.ApiKey;
import io.holdfast.v1.CreateApiKeyRequest;
import io.holdfast.v1.CreateApiKeyResponse;
import io.holdfast.v1.CreateUserRequest;
import io.holdfast.v1.CreateUserResponse;
import io.holdfast.v1.DeleteApiKeyRequest;
import io.holdfast.v1.DeleteApiKeyResponse;
import io.holdfast.v1.DeleteUserRequest;
import io.holdfast.v1.DeleteUserResponse;
import io.holdfast.v1.ListUsersRequest;
import io.holdfast.v1.ListUsersResponse;
import io.holdfast.v1.SecurityServiceGrpc;
import io.holdfast.v1.UpdateUserRequest;
import io.holdfast.v1.UpdateUserResponse;
import io.holdfast.v1.User;
import io.holdfast.v1.UserLimits;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** The operations of SecurityService. The metadata group changes users; this node answers questions from its copy. */
public final class UserOperations {
    private static final int PASSWORD_CHARACTERS_MIN = 8;
    private static final int PASSWORD_CHARACTERS_MAX = 1_000;
    private static final int DESCRIPTION_CHARACTERS_MAX = 200;
    static final int API_KEYS_MAX = 100;
    private static final long KEY_MS_MIN = 1_000;
    private static final long KEY_MS_MAX = 10L * 366 * 24 * 3_600_000;

    private final NodeContext node;
    private final UserChanges changes;

    private UserOperations(NodeContext node) {
        this.node = node;
        this.changes = new UserChanges(node);
    }

    /** Adds SecurityService. */
    public static void add(NodeContext node) {
        UserOperations users = new UserOperations(node);
        PermissionOperations permissions = new PermissionOperations(node);
        GranteeOperations grantees = new GranteeOperations(node, permissions);
        node.api()
                .add(ApiService.of(SecurityServiceGrpc.getServiceDescriptor())
                        .unary(SecurityServiceGrpc.getCreateUserMethod(), users::createUser)
                        .unary(SecurityServiceGrpc.getUpdateUserMethod(), users::updateUser)
                        .unary(SecurityServiceGrpc.getDeleteUserMethod(), users::deleteUser)
                        .unary(SecurityServiceGrpc.getListUsersMethod(), users::listUsers)
                        .unary(SecurityServiceGrpc.getCreateApiKeyMethod(), users::createApiKey)
                        .unary(SecurityServiceGrpc.getDeleteApiKeyMethod(), users::deleteApiKey)
                        .unary(SecurityServiceGrpc.getGrantPermissionsMethod(), permissions::grantPermissions)
                        .unary(SecurityServiceGrpc.getRevokePermissionsMethod(), permissions::revokePermissions)
                        .unary(SecurityServiceGrpc.getListPermissionsMethod(), permissions::listPermissions)
                        .unary(SecurityServiceGrpc.getCheckPermissionMethod(), permissions::checkPermission)
                        .unary(SecurityServiceGrpc.getExportGranteesMethod(), grantees::export)
                        .unary(SecurityServiceGrpc.getImportGranteeMethod(), grantees::importOne)
                        .build());
    }

    private CompletableFuture<CreateUserResponse> createUser(RequestContext context, CreateUserRequest request) {
        UserChanges.checkUser(request.getName());
        request.getRolesList().forEach(UserChanges::checkRole);
        UserRow.Builder user = UserRow.newBuilder()
                .setName(request.getName())
                .addAllRoles(new LinkedHashSet<>(request.getRolesList()));
        setPassword(user, request.getPassword());
        return changes.create(context, user.build())
                .thenApply(created -> CreateUserResponse.newBuilder()
                        .setHeader(node.headers().header())
                        .setUser(toApi(created))
                        .build());
    }

    private static void setPassword(UserRow.Builder user, String password) {
        user.clearCredentials();
        if (password.isEmpty()) {
            return;
        }
        if (password.length() < PASSWORD_CHARACTERS_MIN || password.length() > PASSWORD_CHARACTERS_MAX) {
            throw Refusal.invalid("choose a password of " + PASSWORD_CHARACTERS_MIN + " to " + PASSWORD_CHARACTERS_MAX
                    + " characters");
        }
        user.addAllCredentials(Passwords.store(password));
    }

    private CompletableFuture<UpdateUserResponse> updateUser(RequestContext context, UpdateUserRequest request) {
        request.getAddRolesList().forEach(UserChanges::checkRole);
        if (request.hasLimits() || request.getUpdateMask().getPathsCount() > 0) {
            UpdateMask.check(request.getUpdateMask(), UserLimits.class);
        }
        UserRow.Builder credentials = UserRow.newBuilder();
        setPassword(credentials, request.getPassword());
        return changes.change(context, request.getName(), before -> {
                    checkVersion(before, request.getExpectedVersion());
                    Set<String> roles = new LinkedHashSet<>(before.getRolesList());
                    roles.addAll(request.getAddRolesList());
                    request.getRemoveRolesList().forEach(roles::remove);
                    if (!before.getIssuer().isEmpty() && !roles.equals(Set.copyOf(before.getRolesList()))) {
                        throw Refusal.invalid("change the groups of user '" + before.getName() + "' at "
                                + before.getIssuer() + ": its tokens set the roles");
                    }
                    UserRow.Builder after = before.toBuilder().clearRoles().addAllRoles(roles);
                    if (request.hasPassword()) {
                        after.clearCredentials().addAllCredentials(credentials.getCredentialsList());
                    }
                    if (request.getUpdateMask().getPathsCount() > 0) {
                        UpdateMask.apply(request.getUpdateMask(), request.getLimits(), after.getLimitsBuilder());
                    }
                    return after.build();
                })
                .thenApply(user -> UpdateUserResponse.newBuilder()
                        .setHeader(node.headers().header())
                        .setUser(toApi(user))
                        .build());
    }

    private static void checkVersion(UserRow user, long expected) {
        if (expected != 0 && expected != user.getVersion()) {
            throw UpdateMask.versionMismatch("user", "'" + user.getName() + "'", user.getVersion(), expected);
        }
    }

    private CompletableFuture<DeleteUserResponse> deleteUser(RequestContext context, DeleteUserRequest request) {
        return changes.delete(context, request.getName())
                .thenApply(deleted -> DeleteUserResponse.newBuilder()
                        .setHeader(node.headers().header())
                        .build());
    }

    private CompletableFuture<ListUsersResponse> listUsers(RequestContext context, ListUsersRequest request) {
        Collection<UserRow> rows = node.state().image().users().byName().values();
        Page<User> page = Page.of(
                rows.stream().map(UserOperations::toApi).toList(),
                User::getName,
                request.getPageSize(),
                request.getPageToken());
        return CompletableFuture.completedFuture(ListUsersResponse.newBuilder()
                .setHeader(node.headers().header())
                .addAllUsers(page.items())
                .setNextPageToken(page.nextToken())
                .build());
    }

    private CompletableFuture<CreateApiKeyResponse> createApiKey(RequestContext context, CreateApiKeyRequest request) {
        if (request.getDescription().length() > DESCRIPTION_CHARACTERS_MAX) {
            throw Refusal.invalid("describe the key with at most " + DESCRIPTION_CHARACTERS_MAX + " characters");
        }
        if (request.hasValidFor()) {
            Bounds.millis("valid_for", request.getValidFor(), KEY_MS_MIN, KEY_MS_MAX);
        }
        ApiKeys.Created created = ApiKeys.create(request.getUser());
        long now = WallClock.millis();
        ApiKeyRow key = ApiKeyRow.newBuilder()
                .setKeyId(created.id())
                .setSecretHash(created.hash())
                .setDescription(request.getDescription())
                .setCreatedMs(now)
                .setExpiresMs(request.hasValidFor() ? now + Durations.toMillis(request.getValidFor()) : 0)
                .build();
        return changes.change(context, request.getUser(), before -> {
                    if (before.getApiKeysCount() >= API_KEYS_MAX) {
                        throw Refusal.invalid("delete unused API keys: a user has at most " + API_KEYS_MAX);
                    }
                    return before.toBuilder().addApiKeys(key).build();
                })
                .thenApply(user -> CreateApiKeyResponse.newBuilder()
                        .setHeader(node.headers().header())
                        .setApiKey(toApi(key))
                        .setSecret(created.secret())
                        .build());
    }

    private CompletableFuture<DeleteApiKeyResponse> deleteApiKey(RequestContext context, DeleteApiKeyRequest request) {
        return changes.change(context, request.getUser(), before -> {
                    if (Users.apiKey(before, request.getKeyId()) == null) {
                        throw Refusal.invalid("check the id: user '" + request.getUser() + "' has no API key '"
                                + request.getKeyId() + "'");
                    }
                    List<ApiKeyRow> left = new ArrayList<>(before.getApiKeysList());
                    left.removeIf(key -> key.getKeyId().equals(request.getKeyId()));
                    return before.toBuilder().clearApiKeys().addAllApiKeys(left).build();
                })
                .thenApply(user -> DeleteApiKeyResponse.newBuilder()
                        .setHeader(node.headers().header())
                        .build());
    }

    private static User toApi(UserRow user) {
        return User.newBuilder()
                .setName(user.getName())
                .addAllRoles(user.getRolesList())
                .setHasPassword(user.getCredentialsCount() > 0)
                .addAllApiKeys(user.getApiKeysList().stream()
                        .map(UserOperations::toApi)
                        .toList())
                .setCreated(Timestamps.fromMillis(user.getCreatedMs()))
                .setLimits(user.getLimits())
                .setVersion(user.getVersion())
                .setIssuer(user.getIssuer())
                .build();
    }

    private static ApiKey toApi(ApiKeyRow key) {
        ApiKey.Builder api = ApiKey.newBuilder()
                .setKeyId(key.getKeyId())
                .setDescription(key.getDescription())
                .setCreated(Timestamps.fromMillis(key.getCreatedMs()));
        if (key.getExpiresMs() != 0) {
            api.setExpires(Timestamps.fromMillis(key.getExpiresMs()));
        }
        return api.build();
    }
}

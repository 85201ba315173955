package io.holdfast.client;

import io.holdfast.client.grpc.CommonMessages;
import io.holdfast.client.grpc.SecurityMessages;
import io.holdfast.v1.CheckPermissionRequest;
import io.holdfast.v1.CheckPermissionResponse;
import io.holdfast.v1.CreateApiKeyRequest;
import io.holdfast.v1.CreateApiKeyResponse;
import io.holdfast.v1.CreateUserRequest;
import io.holdfast.v1.DeleteApiKeyRequest;
import io.holdfast.v1.DeleteUserRequest;
import io.holdfast.v1.ExportGranteesRequest;
import io.holdfast.v1.ExportGranteesResponse;
import io.holdfast.v1.GrantPermissionsRequest;
import io.holdfast.v1.ImportGranteeRequest;
import io.holdfast.v1.ListPermissionsRequest;
import io.holdfast.v1.ListPermissionsResponse;
import io.holdfast.v1.ListUsersRequest;
import io.holdfast.v1.ListUsersResponse;
import io.holdfast.v1.RevokePermissionsRequest;
import io.holdfast.v1.SecurityServiceGrpc;
import io.holdfast.v1.UpdateUserRequest;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Manages users and permissions. Changes have taken effect on all nodes that are up when a method returns. Methods block, try other nodes
 * if one does not answer, and throw {@link HoldfastException}. Thread-safe.
 */
public final class SecurityAdmin {
    private final UnaryCalls calls;

    SecurityAdmin(UnaryCalls calls) {
        this.calls = calls;
    }

    /**
     * Creates a user. It may do nothing until it has permissions.
     *
     * @param name 1 to 255 characters of a-z A-Z 0-9 . _ - @ : | / + = # ' ~
     * @param password at least 8 characters; null for a user that has a certificate or API keys
     * @throws HoldfastException USER_EXISTS if there is a user with this name
     */
    public User createUser(String name, @Nullable String password, List<String> roles) {
        CreateUserRequest request = CreateUserRequest.newBuilder()
                .setName(name)
                .setPassword(password == null ? "" : password)
                .addAllRoles(roles)
                .build();
        return SecurityMessages.fromProto(
                calls.once(SecurityServiceGrpc::newBlockingStub, service -> service.createUser(request))
                        .getUser());
    }

    /**
     * Changes the password, roles or limits of a user, all or nothing: {@code updateUser("billing", user ->
     * user.addRole("audit").connections(20))}.
     *
     * @throws HoldfastException USER_NOT_FOUND if there is no user with this name
     */
    public User updateUser(String name, Consumer<UserUpdate> changes) {
        UserUpdate update = new UserUpdate(name);
        changes.accept(update);
        UpdateUserRequest request = update.request();
        return SecurityMessages.fromProto(
                calls.repeat(SecurityServiceGrpc::newBlockingStub, service -> service.updateUser(request))
                        .getUser());
    }

    /** Deletes a user with its permissions and API keys, and ends its streams. */
    public void deleteUser(String name) {
        DeleteUserRequest request = DeleteUserRequest.newBuilder().setName(name).build();
        calls.once(SecurityServiceGrpc::newBlockingStub, service -> service.deleteUser(request));
    }

    /** All users, by name. */
    public List<User> users() {
        ListUsersRequest.Builder request = ListUsersRequest.newBuilder();
        return calls.pages(
                        SecurityServiceGrpc::newBlockingStub,
                        (service, token) ->
                                service.listUsers(request.setPageToken(token).build()),
                        ListUsersResponse::getNextPageToken)
                .flatMap(page -> page.getUsersList().stream())
                .map(SecurityMessages::fromProto)
                .toList();
    }

    /**
     * Creates an API key, with which a program acts as the user.
     *
     * @param description for operators
     * @param validFor null: the key does not expire
     */
    public NewApiKey createApiKey(String user, String description, @Nullable Duration validFor) {
        CreateApiKeyRequest.Builder request =
                CreateApiKeyRequest.newBuilder().setUser(user).setDescription(description);
        if (validFor != null) {
            request.setValidFor(CommonMessages.toProto(validFor));
        }
        CreateApiKeyResponse response =
                calls.once(SecurityServiceGrpc::newBlockingStub, service -> service.createApiKey(request.build()));
        return new NewApiKey(SecurityMessages.fromProto(response.getApiKey()), response.getSecret());
    }

    /** @param keyId see {@link ApiKey#id} */
    public void deleteApiKey(String user, String keyId) {
        DeleteApiKeyRequest request =
                DeleteApiKeyRequest.newBuilder().setUser(user).setKeyId(keyId).build();
        calls.once(SecurityServiceGrpc::newBlockingStub, service -> service.deleteApiKey(request));
    }

    /** Grants permissions. Those that exist already stay as they are. */
    public void grant(List<Permission> permissions) {
        GrantPermissionsRequest request = GrantPermissionsRequest.newBuilder()
                .addAllPermissions(SecurityMessages.toProto(permissions))
                .build();
        calls.repeat(SecurityServiceGrpc::newBlockingStub, service -> service.grantPermissions(request));
    }

    /** Takes permissions away. Those that do not exist are ignored. */
    public void revoke(List<Permission> permissions) {
        RevokePermissionsRequest request = RevokePermissionsRequest.newBuilder()
                .addAllPermissions(SecurityMessages.toProto(permissions))
                .build();
        calls.repeat(SecurityServiceGrpc::newBlockingStub, service -> service.revokePermissions(request));
    }

    /** What a user or role may do, the permissions of the user's roles included; null for all permissions. */
    public List<Permission> permissions(@Nullable String grantee) {
        return list(ListPermissionsRequest.newBuilder()
                .setGrantee(grantee == null ? "" : grantee)
                .setWithSubjects(true)); // for nodes of version 0.4
    }

    /** The permissions that allow something, with those who have them. Administrators need none and are not among them. */
    public List<Permission> whoMay(Permission.Action action, Permission.ResourceType type, String resource) {
        return list(ListPermissionsRequest.newBuilder()
                .setAction(SecurityMessages.toProto(action))
                .setResourceType(SecurityMessages.toProto(type))
                .setResource(resource));
    }

    private List<Permission> list(ListPermissionsRequest.Builder request) {
        return calls.pages(
                        SecurityServiceGrpc::newBlockingStub,
                        (service, token) -> service.listPermissions(
                                request.setPageToken(token).build()),
                        ListPermissionsResponse::getNextPageToken)
                .flatMap(page -> page.getPermissionsList().stream())
                .map(SecurityMessages::fromProto)
                .toList();
    }

    /**
     * Whether a user may do something, and why.
     *
     * @param user null for the caller
     * @param resource empty for the cluster
     */
    public PermissionCheck check(
            @Nullable String user, Permission.Action action, Permission.ResourceType type, String resource) {
        return SecurityMessages.fromProto(ask(user, action, type, resource));
    }

    /** Whether lists show this client all resources of a type. They leave out those that its user may not describe. */
    public boolean seesAll(Permission.ResourceType type) {
        CheckPermissionResponse response =
                ask(null, Permission.Action.DESCRIBE, type, type == Permission.ResourceType.CLUSTER ? "" : "*");
        return response.getAllowed() || response.getUnenforced();
    }

    /** The name of the client's own user; empty if it has none. */
    public String caller() {
        return ask(null, Permission.Action.ALTER, Permission.ResourceType.CLUSTER, "")
                .getUser();
    }

    /** Whether the cluster lets this client read and change users and permissions. */
    public boolean mayChangeUsers() {
        CheckPermissionResponse response = ask(null, Permission.Action.ALTER, Permission.ResourceType.CLUSTER, "");
        return response.getAllowed() || response.getUnenforced();
    }

    /** Whether this client uses TLS, and so can export and import secrets. */
    public boolean isEncrypted() {
        return calls.areEncrypted();
    }

    /**
     * The users and roles, by name, for {@link Grantee#decode}.
     *
     * @param page empty for the first one
     * @throws IllegalArgumentException if secrets are wanted, and the client does not use TLS
     */
    public ExportedPage exportGrantees(boolean withSecrets, String page) {
        checkEncrypted(withSecrets);
        ExportGranteesRequest request = ExportGranteesRequest.newBuilder()
                .setWithSecrets(withSecrets)
                .setPageToken(page)
                .build();
        ExportGranteesResponse response =
                calls.repeat(SecurityServiceGrpc::newBlockingStub, service -> service.exportGrantees(request));
        return new ExportedPage(BackupAdmin.encode(response.getGranteesList()), response.getNextPageToken());
    }

    /**
     * Creates or replaces a user, or records the source of a role. It changes no permissions.
     *
     * @throws HoldfastException VERSION_MISMATCH if the user has another version than this one
     * @throws IllegalArgumentException if it has secrets, and the client does not use TLS
     */
    public void importGrantee(Grantee grantee) {
        ImportGranteeRequest request = ImportGranteeRequest.newBuilder()
                .setGrantee(SecurityMessages.toProto(grantee))
                .build();
        checkEncrypted(!request.getGrantee().getSecrets().isEmpty());
        calls.once(SecurityServiceGrpc::newBlockingStub, service -> service.importGrantee(request));
    }

    private void checkEncrypted(boolean hasSecrets) {
        if (hasSecrets && !isEncrypted()) {
            throw new IllegalArgumentException("set certificates: secrets are copied only over encrypted connections");
        }
    }

    private CheckPermissionResponse ask(
            @Nullable String user, Permission.Action action, Permission.ResourceType type, String resource) {
        CheckPermissionRequest request = CheckPermissionRequest.newBuilder()
                .setUser(user == null ? "" : user)
                .setAction(SecurityMessages.toProto(action))
                .setResourceType(SecurityMessages.toProto(type))
                .setResource(resource)
                .build();
        return calls.repeat(SecurityServiceGrpc::newBlockingStub, service -> service.checkPermission(request));
    }
}

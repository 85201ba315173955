package io.holdfast.node.security;

import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.metadata.FeatureLevel;
import io.holdfast.consensus.metadata.MetadataImage;
import io.holdfast.consensus.metadata.Users;
import io.holdfast.internal.v1.ChangePermissionsCommand;
import io.holdfast.internal.v1.MetadataCommand;
import io.holdfast.internal.v1.MetadataResult;
import io.holdfast.internal.v1.UserRow;
import io.holdfast.node.request.AccessControl;
import io.holdfast.node.request.AccessControl.Decision;
import io.holdfast.node.request.Need;
import io.holdfast.node.request.NodeContext;
import io.holdfast.node.request.Page;
import io.holdfast.node.request.Principal;
import io.holdfast.node.request.QueuePermissions;
import io.holdfast.node.request.RequestContext;
import io.holdfast.node.request.SubjectNames;
import io.holdfast.v1.Action;
import io.holdfast.v1.CheckPermissionRequest;
import io.holdfast.v1.CheckPermissionResponse;
import io.holdfast.v1.GrantPermissionsRequest;
import io.holdfast.v1.GrantPermissionsResponse;
import io.holdfast.v1.ListPermissionsRequest;
import io.holdfast.v1.ListPermissionsResponse;
import io.holdfast.v1.Permission;
import io.holdfast.v1.ResourceType;
import io.holdfast.v1.RevokePermissionsRequest;
import io.holdfast.v1.RevokePermissionsResponse;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The operations of SecurityService about permissions. */
final class PermissionOperations {
    private static final int PERMISSIONS_AT_ONCE_MAX = 1_000;

    private final NodeContext node;

    PermissionOperations(NodeContext node) {
        this.node = node;
    }

    CompletableFuture<GrantPermissionsResponse> grantPermissions(
            RequestContext context, GrantPermissionsRequest request) {
        request.getPermissionsList().forEach(PermissionRules::check);
        if (request.getPermissionsList().stream()
                .anyMatch(one -> one.getResourceType() == ResourceType.RESOURCE_TYPE_QUEUE)) {
            FeatureLevel.require(
                    node.state().image(), FeatureLevel.SIXTH, "a permission that opens queues and no other topics");
        }
        return submit(
                        context,
                        ChangePermissionsCommand.newBuilder()
                                .addAllGranted(request.getPermissionsList())
                                .build())
                .thenApply(ok -> GrantPermissionsResponse.newBuilder()
                        .setHeader(node.headers().header())
                        .build());
    }

    CompletableFuture<RevokePermissionsResponse> revokePermissions(
            RequestContext context, RevokePermissionsRequest request) {
        return submit(
                        context,
                        ChangePermissionsCommand.newBuilder()
                                .addAllRevoked(request.getPermissionsList())
                                .build())
                .thenApply(ok -> RevokePermissionsResponse.newBuilder()
                        .setHeader(node.headers().header())
                        .build());
    }

    /** Completes when all available nodes know the change. */
    CompletableFuture<Void> submit(RequestContext context, ChangePermissionsCommand change) {
        if (change.getGrantedCount() + change.getRevokedCount() > PERMISSIONS_AT_ONCE_MAX) {
            throw Refusal.invalid("change at most " + PERMISSIONS_AT_ONCE_MAX + " permissions at a time");
        }
        return UserChanges.submit(
                        node,
                        context,
                        MetadataCommand.newBuilder()
                                .setChangePermissions(change)
                                .build())
                .thenCompose(reply -> {
                    if (reply.getResult() == MetadataResult.METADATA_RESULT_USER_NOT_FOUND) {
                        throw UserChanges.notFound(reply.getMessage());
                    }
                    if (reply.getResult() == MetadataResult.METADATA_RESULT_INVALID) {
                        throw Refusal.invalid(reply.getMessage());
                    }
                    return node.metadata().appliedEverywhere(reply.getIndex());
                });
    }

    CompletableFuture<ListPermissionsResponse> listPermissions(RequestContext context, ListPermissionsRequest request) {
        if (request.getResourceType() == ResourceType.RESOURCE_TYPE_SUBJECT) {
            SubjectNames.filter(request.getResource());
        }
        MetadataImage image = node.state().image();
        Users users = image.users();
        UserRow user = users.get(request.getGrantee());
        List<Permission> found = users.permissions().values().stream()
                .filter(one -> request.getGrantee().isEmpty()
                        || one.getGrantee().equals(request.getGrantee())
                        || (user != null
                                && user.getRolesList().stream()
                                        .anyMatch(role -> one.getGrantee().equals(Users.ROLE + role))))
                .filter(one -> matches(image, one, user, request))
                .sorted(Comparator.comparing(PermissionOperations::pageKey))
                .toList();
        Page<Permission> page =
                Page.of(found, PermissionOperations::pageKey, request.getPageSize(), request.getPageToken());
        return CompletableFuture.completedFuture(ListPermissionsResponse.newBuilder()
                .setHeader(node.headers().header())
                .addAllPermissions(page.items())
                .setNextPageToken(page.nextToken())
                .build());
    }

    private static boolean matches(
            MetadataImage image, Permission one, @Nullable UserRow user, ListPermissionsRequest request) {
        Action action = request.getAction() == Action.ACTION_UNSPECIFIED ? one.getAction() : request.getAction();
        if (request.getResourceType() == ResourceType.RESOURCE_TYPE_UNSPECIFIED) {
            return one.getAction() == action;
        }
        Need need = QueuePermissions.named(action, request.getResourceType(), request.getResource());
        return user == null
                ? AccessControl.allows(image, one, need)
                : AccessControl.allows(image, one, user.getName(), need);
    }

    /** Orders permissions as people read them; no part contains a space. */
    private static String pageKey(Permission one) {
        return one.getGrantee() + " " + one.getResourceType().getNumber() + " " + one.getResource() + " "
                + one.getAction().getNumber();
    }

    CompletableFuture<CheckPermissionResponse> checkPermission(RequestContext context, CheckPermissionRequest request) {
        PermissionRules.checkMeaning(request.getAction(), request.getResourceType(), request.getResource());
        Principal principal = request.getUser().isEmpty() ? context.principal() : Principal.ofUser(request.getUser());
        Need need = QueuePermissions.named(request.getAction(), request.getResourceType(), request.getResource());
        Decision decision = principal.isNode()
                ? new Decision(true, "the certificate of a node has all permissions")
                : node.access().decide(principal, need);
        return CompletableFuture.completedFuture(CheckPermissionResponse.newBuilder()
                .setHeader(node.headers().header())
                .setAllowed(decision.isAllowed())
                .setReason(decision.reason())
                .setUser(principal.name())
                .setUnenforced(!node.access().isEnforced())
                .build());
    }
}

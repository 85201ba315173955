package io.holdfast.client.grpc;

import com.google.protobuf.Timestamp;
import io.holdfast.client.ApiKey;
import io.holdfast.client.Permission;
import io.holdfast.client.PermissionCheck;
import io.holdfast.client.User;
import io.holdfast.client.UserLimits;
import io.holdfast.v1.Action;
import io.holdfast.v1.CheckPermissionResponse;
import io.holdfast.v1.ResourceType;
import java.time.Instant;
import java.util.List;

/** Translates users and permissions. */
public final class SecurityMessages {
    private static final String ACTION = "ACTION_";
    private static final String RESOURCE_TYPE = "RESOURCE_TYPE_";

    private SecurityMessages() {}

    public static User fromProto(io.holdfast.v1.User user) {
        return new User(
                user.getName(),
                user.getRolesList(),
                user.getHasPassword(),
                user.getApiKeysList().stream().map(SecurityMessages::fromProto).toList(),
                new UserLimits(
                        user.getLimits().getPublishBytesPerSecond(),
                        user.getLimits().getConsumeBytesPerSecond(),
                        user.getLimits().getRequestsPerSecond(),
                        user.getLimits().getConnections()),
                instant(user.getCreated()),
                user.getVersion());
    }

    public static ApiKey fromProto(io.holdfast.v1.ApiKey key) {
        return new ApiKey(
                key.getKeyId(),
                key.getDescription(),
                instant(key.getCreated()),
                key.hasExpires() ? instant(key.getExpires()) : null);
    }

    private static Instant instant(Timestamp time) {
        return Instant.ofEpochSecond(time.getSeconds(), time.getNanos());
    }

    public static Permission fromProto(io.holdfast.v1.Permission permission) {
        return new Permission(
                permission.getGrantee(),
                Permission.Action.valueOf(permission.getAction().name().substring(ACTION.length())),
                Permission.ResourceType.valueOf(
                        permission.getResourceType().name().substring(RESOURCE_TYPE.length())),
                permission.getResource());
    }

    public static PermissionCheck fromProto(CheckPermissionResponse response) {
        return new PermissionCheck(response.getUser(), response.getAllowed(), response.getReason());
    }

    public static List<io.holdfast.v1.Permission> toProto(List<Permission> permissions) {
        return permissions.stream()
                .map(one -> io.holdfast.v1.Permission.newBuilder()
                        .setGrantee(one.grantee())
                        .setAction(toProto(one.action()))
                        .setResourceType(toProto(one.type()))
                        .setResource(one.resource())
                        .build())
                .toList();
    }

    public static Action toProto(Permission.Action action) {
        return Action.valueOf(ACTION + action.name());
    }

    public static ResourceType toProto(Permission.ResourceType type) {
        return ResourceType.valueOf(RESOURCE_TYPE + type.name());
    }
}

package io.holdfast.client.grpc;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Timestamp;
import com.google.protobuf.util.Timestamps;
import io.holdfast.client.ApiKey;
import io.holdfast.client.Grantee;
import io.holdfast.client.Permission;
import io.holdfast.client.PermissionCheck;
import io.holdfast.client.User;
import io.holdfast.client.UserLimits;
import io.holdfast.v1.Action;
import io.holdfast.v1.CheckPermissionResponse;
import io.holdfast.v1.ResourceType;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.stream.Collectors;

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
                fromProto(user.getLimits()),
                instant(user.getCreated()),
                user.getVersion(),
                user.getIssuer());
    }

    private static UserLimits fromProto(io.holdfast.v1.UserLimits limits) {
        return new UserLimits(
                limits.getPublishBytesPerSecond(),
                limits.getConsumeBytesPerSecond(),
                limits.getRequestsPerSecond(),
                limits.getConnections());
    }

    /** @throws IllegalArgumentException if the bytes are no grantee */
    public static Grantee grantee(byte[] encoded) {
        io.holdfast.v1.Grantee one;
        try {
            one = io.holdfast.v1.Grantee.parseFrom(encoded);
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalArgumentException("this is no exported user or role", e);
        }
        Base64.Encoder base64 = Base64.getEncoder();
        Grantee.Secrets secrets = new Grantee.Secrets(
                base64.encodeToString(one.getSecretsId().toByteArray()),
                one.getHasCopiedSecrets(),
                one.hasSecrets() ? base64.encodeToString(one.getSecrets().toByteArray()) : null);
        return new Grantee(
                one.getName(),
                one.getPermissionsList().stream()
                        .map(SecurityMessages::fromProto)
                        .collect(Collectors.toSet()),
                one.getName().startsWith(Grantee.ROLE)
                        ? null
                        : new Grantee.Account(
                                one.getRolesList(),
                                fromProto(one.getLimits()),
                                one.getIssuer(),
                                instant(one.getTokenIssued()),
                                secrets,
                                one.getVersion()),
                one.getSource());
    }

    /** Without its permissions. */
    public static io.holdfast.v1.Grantee toProto(Grantee grantee) {
        io.holdfast.v1.Grantee.Builder one =
                io.holdfast.v1.Grantee.newBuilder().setName(grantee.name()).setSource(grantee.source());
        Grantee.Account user = grantee.account();
        if (user != null) {
            one.addAllRoles(user.roles())
                    .setIssuer(user.issuer())
                    .setTokenIssued(Timestamps.fromMillis(user.tokenIssued().toEpochMilli()))
                    .setHasCopiedSecrets(user.secrets().areCopied())
                    .setVersion(user.version())
                    .getLimitsBuilder()
                    .setPublishBytesPerSecond(user.limits().publishBytesPerSecond())
                    .setConsumeBytesPerSecond(user.limits().consumeBytesPerSecond())
                    .setRequestsPerSecond(user.limits().requestsPerSecond())
                    .setConnections(user.limits().connections());
            String hashes = user.secrets().hashes();
            if (hashes != null) {
                one.setSecrets(ByteString.copyFrom(Base64.getDecoder().decode(hashes)));
            }
        }
        return one.build();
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

package io.holdfast.consensus.metadata;

import com.google.common.collect.ImmutableSetMultimap;
import com.google.common.collect.ImmutableSortedMap;
import com.google.protobuf.ByteString;
import io.holdfast.internal.v1.ApiKeyRow;
import io.holdfast.internal.v1.MetadataImageRow;
import io.holdfast.internal.v1.RoleSource;
import io.holdfast.internal.v1.UserRow;
import io.holdfast.v1.Permission;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The users and the permissions. Immutable.
 *
 * @param byName the users
 * @param permissions by grantee: the name of a user, or {@link #ROLE} and the name of a role
 * @param secret random; empty until a user is created or changed
 * @param roleSources the cluster from which the permissions of a role were copied, by grantee
 */
public record Users(
        ImmutableSortedMap<String, UserRow> byName,
        ImmutableSetMultimap<String, Permission> permissions,
        ByteString secret,
        ImmutableSortedMap<String, String> roleSources)
        implements MetadataSection {
    /** Users with this role have all permissions. */
    public static final String ADMINISTRATOR = "administrator";

    /** Prefix of a role name in {@code Permission.grantee}. */
    public static final String ROLE = "role:";

    /** The only user of a new cluster. It has no password; its certificate is created together with those of the nodes. */
    public static final String FIRST_ADMINISTRATOR = "admin";

    static final int OF_PROVIDERS_MAX = 10_000;

    /** The refusal of a further user of an identity provider. */
    public static final String TOO_MANY_OF_PROVIDERS =
            "ask an administrator to delete unused users: identity providers can have " + OF_PROVIDERS_MAX;

    static final Users EMPTY =
            new Users(ImmutableSortedMap.of(), ImmutableSetMultimap.of(), ByteString.EMPTY, ImmutableSortedMap.of());

    static Users of(MetadataImageRow snapshot) {
        ImmutableSortedMap.Builder<String, UserRow> users = ImmutableSortedMap.naturalOrder();
        snapshot.getSecurity().getUsersList().forEach(user -> users.put(user.getName(), user));
        ImmutableSetMultimap.Builder<String, Permission> permissions = ImmutableSetMultimap.builder();
        snapshot.getSecurity().getPermissionsList().forEach(one -> permissions.put(one.getGrantee(), one));
        return new Users(
                        users.build(),
                        permissions.build(),
                        snapshot.getSecurity().getSecret(),
                        ImmutableSortedMap.of())
                .withRoleSources(snapshot.getSecurity().getRoleSourcesList());
    }

    @Override
    public void store(MetadataImageRow.Builder snapshot) {
        snapshot.getSecurityBuilder()
                .addAllUsers(byName.values())
                .addAllPermissions(permissions.values())
                .setSecret(secret);
        roleSources.forEach((grantee, source) -> snapshot.getSecurityBuilder()
                .addRoleSourcesBuilder()
                .setGrantee(grantee)
                .setSource(source));
    }

    @Override
    public Users formedAt(long formedMs) {
        return with(UserRow.newBuilder()
                .setName(FIRST_ADMINISTRATOR)
                .addRoles(ADMINISTRATOR)
                .setCreatedMs(formedMs)
                .setVersion(1)
                .build());
    }

    public @Nullable UserRow get(String name) {
        return byName.get(name);
    }

    /** The permissions granted directly to a user or role, without those of a user's roles. */
    public Set<Permission> permissionsOf(String grantee) {
        return permissions.get(grantee);
    }

    /** The API key of a user with this id; null if there is none. */
    public static @Nullable ApiKeyRow apiKey(UserRow user, String keyId) {
        return user.getApiKeysList().stream()
                .filter(key -> key.getKeyId().equals(keyId))
                .findAny()
                .orElse(null);
    }

    public boolean hasRoomForProviderUser() {
        return byName.values().stream()
                        .filter(user -> !user.getIssuer().isEmpty())
                        .count()
                < OF_PROVIDERS_MAX;
    }

    Users withRoleSources(List<RoleSource> changes) {
        TreeMap<String, String> changed = new TreeMap<>(roleSources);
        changes.forEach(one -> changed.put(one.getGrantee(), one.getSource()));
        changed.values().removeIf(String::isEmpty);
        return new Users(byName, permissions, secret, ImmutableSortedMap.copyOf(changed));
    }

    Users with(UserRow user) {
        TreeMap<String, UserRow> changed = new TreeMap<>(byName);
        changed.put(user.getName(), user);
        return new Users(ImmutableSortedMap.copyOf(changed), permissions, secret, roleSources);
    }

    /** Keeps the secret that there is. */
    Users withSecret(ByteString proposed) {
        return secret.isEmpty() ? new Users(byName, permissions, proposed, roleSources) : this;
    }

    Users without(String name) {
        TreeMap<String, UserRow> changed = new TreeMap<>(byName);
        changed.remove(name);
        ImmutableSetMultimap.Builder<String, Permission> left = ImmutableSetMultimap.builder();
        permissions.forEach((grantee, permission) -> {
            if (!grantee.equals(name)) {
                left.put(grantee, permission);
            }
        });
        return new Users(ImmutableSortedMap.copyOf(changed), left.build(), secret, roleSources);
    }

    Users with(Iterable<Permission> granted, Set<Permission> revoked) {
        ImmutableSetMultimap.Builder<String, Permission> changed = ImmutableSetMultimap.builder();
        permissions.forEach((grantee, permission) -> {
            if (!revoked.contains(permission)) {
                changed.put(grantee, permission);
            }
        });
        granted.forEach(permission -> changed.put(permission.getGrantee(), permission));
        return new Users(byName, changed.build(), secret, roleSources);
    }
}

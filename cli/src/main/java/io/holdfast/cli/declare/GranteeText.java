package io.holdfast.cli.declare;

import com.google.common.collect.Sets;
import io.holdfast.client.Grantee;
import io.holdfast.client.Grantee.Account;
import io.holdfast.client.Permission;
import io.holdfast.client.UserLimits;
import io.holdfast.consensus.Refusal;
import io.holdfast.node.config.Choices;
import io.holdfast.node.config.ConfigException;
import io.holdfast.node.config.Numbers;
import io.holdfast.node.config.Units;
import io.holdfast.node.security.PermissionRules;
import io.holdfast.node.security.UserChanges;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * A user or a role in a {@link ClusterFile}. The file has no secrets.
 *
 * <pre>
 * roles: [shop]
 * publish-rate: 10MiB
 * permissions:
 *   - publish topic invoices
 *   - describe cluster
 * </pre>
 */
final class GranteeText {
    private static final String PERMISSIONS = "permissions";
    private static final String ROLES = "roles";
    private static final String ISSUER = "issuer";
    private static final String PUBLISH_RATE = "publish-rate";
    private static final String CONSUME_RATE = "consume-rate";
    private static final String REQUEST_RATE = "request-rate";
    private static final String CONNECTIONS = "connections";
    private static final List<String> OF_USER =
            List.of(ROLES, PERMISSIONS, PUBLISH_RATE, CONSUME_RATE, REQUEST_RATE, CONNECTIONS, ISSUER);

    private GranteeText() {}

    /**
     * @param present gives what a file does not decide; null if the cluster lacks the grantee
     * @throws ConfigException if the text is not valid
     */
    static Grantee read(String name, ObjectNode text, @Nullable Grantee present, String where) {
        boolean isRole = name.startsWith(Grantee.ROLE);
        List<String> known = isRole ? List.of(PERMISSIONS) : OF_USER;
        text.propertyNames().forEach(key -> {
            if (!known.contains(key)) {
                throw new ConfigException(
                        where + ": there is no setting '" + key + "'; there are " + String.join(", ", known));
            }
        });
        try {
            Set<Permission> permissions = new HashSet<>();
            texts(text, PERMISSIONS).forEach(line -> permissions.add(permission(name, line)));
            Account before = Objects.requireNonNullElse(present == null ? null : present.account(), Account.NEW);
            Set<Permission> held = present == null ? Set.of() : present.permissions();
            Sets.difference(permissions, held)
                    .forEach(one -> PermissionRules.check(
                            name, one.action().name(), one.type().name(), one.resource()));
            texts(text, ROLES).forEach(UserChanges::checkRole);
            return new Grantee(
                    name, permissions, isRole ? null : account(text, before), present == null ? "" : present.source());
        } catch (IllegalArgumentException | ArithmeticException | Refusal e) {
            throw new ConfigException(where + ": " + e.getMessage());
        }
    }

    private static Account account(ObjectNode text, Account before) {
        String issuer = text.hasNonNull(ISSUER) ? text.get(ISSUER).asString("") : before.issuer();
        List<String> roles = texts(text, ROLES);
        if (!issuer.isEmpty() && !roles.isEmpty()) {
            throw new IllegalArgumentException("leave out the roles: the tokens of " + issuer + " set them");
        }
        boolean keepsRoles = issuer.isEmpty()
                ? Set.copyOf(roles).equals(Set.copyOf(before.roles()))
                : issuer.equals(before.issuer());
        ToLongFunction<String> count = value -> Numbers.whole(value, 0, Integer.MAX_VALUE);
        UserLimits limits = new UserLimits(
                number(text, PUBLISH_RATE, Units::bytes),
                number(text, CONSUME_RATE, Units::bytes),
                (int) number(text, REQUEST_RATE, count),
                (int) number(text, CONNECTIONS, count));
        return new Account(
                keepsRoles ? before.roles() : roles,
                limits,
                issuer,
                before.tokenIssued(),
                before.secrets(),
                before.version());
    }

    private static long number(ObjectNode text, String key, ToLongFunction<String> parser) {
        try {
            return text.hasNonNull(key) ? parser.applyAsLong(text.get(key).asString("")) : 0;
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(key + ": " + e.getMessage(), e);
        }
    }

    private static List<String> texts(ObjectNode text, String key) {
        JsonNode value = text.path(key);
        List<String> items = new ArrayList<>();
        for (JsonNode item : value.isArray() ? value : List.of(value)) {
            if (item.isContainer()) {
                throw new IllegalArgumentException(key + ": write a list of texts");
            }
            if (!item.isNull() && !item.asString("").isEmpty()) {
                items.add(item.asString(""));
            }
        }
        return items;
    }

    /** The name of a group can have spaces, also at its start. */
    private static Permission permission(String grantee, String line) {
        String[] words = line.split("(?<=\\hgroup) |\\h+", 3);
        try {
            Permission.Action action = Choices.of(words[0], List.of(Permission.Action.values()), GranteeText::word);
            Permission.ResourceType type = Choices.of(
                    words.length < 2 ? "" : words[1], List.of(Permission.ResourceType.values()), GranteeText::word);
            if ((words.length == 2) != (type == Permission.ResourceType.CLUSTER)) {
                throw new IllegalArgumentException("only the cluster has no name");
            }
            return new Permission(grantee, action, type, words.length == 2 ? "" : words[2]);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(
                    "write ACTION TYPE NAME, such as 'publish topic orders', not '" + line + "': " + e.getMessage(), e);
        }
    }

    private static String word(Enum<?> value) {
        return value.name().toLowerCase(Locale.ROOT);
    }

    /** In order. */
    static List<String> lines(Collection<Permission> permissions) {
        return permissions.stream()
                .map(one -> word(one.action()) + " " + word(one.type())
                        + (one.resource().isEmpty() ? "" : " " + one.resource()))
                .sorted()
                .toList();
    }

    /** Null if a file has nothing to say about it, as for most users of an identity provider. */
    static @Nullable ObjectNode write(Grantee grantee) {
        ObjectNode text = settings(grantee);
        if (!grantee.permissions().isEmpty()) {
            lines(grantee.permissions()).forEach(text.putArray(PERMISSIONS)::add);
        }
        boolean isBare = grantee.account() == null ? text.isEmpty() : text.size() == 1 && text.has(ISSUER);
        return isBare ? null : text;
    }

    /** All but the permissions. */
    static ObjectNode settings(Grantee grantee) {
        Account user = Objects.requireNonNullElse(grantee.account(), Account.NEW);
        ObjectNode text = JsonNodeFactory.instance.objectNode();
        if (!user.issuer().isEmpty()) {
            text.put(ISSUER, user.issuer());
        } else if (!user.roles().isEmpty()) {
            user.roles().forEach(text.putArray(ROLES)::add);
        }
        putLimit(text, PUBLISH_RATE, user.limits().publishBytesPerSecond());
        putLimit(text, CONSUME_RATE, user.limits().consumeBytesPerSecond());
        putLimit(text, REQUEST_RATE, user.limits().requestsPerSecond());
        putLimit(text, CONNECTIONS, user.limits().connections());
        return text;
    }

    private static void putLimit(ObjectNode text, String key, long limit) {
        if (limit != 0) {
            text.put(key, limit);
        }
    }
}

package io.holdfast.node.gateway.kafka.access;

import io.holdfast.consensus.Refusal;
import io.holdfast.node.gateway.Catalog;
import io.holdfast.node.request.RequestContext;
import io.holdfast.protocols.kafka.GatewayUsers;
import io.holdfast.v1.Action;
import io.holdfast.v1.Permission;
import io.holdfast.v1.ResourceType;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.PatternType;
import org.jspecify.annotations.Nullable;

/**
 * Translates between permissions and Kafka's access control lists (ACLs). A permission is an ACL that allows one operation from any host. Roles have
 * the type {@code Role} there, beside Kafka's {@code User}. Any thread.
 *
 * <p>Where an action allows more than an operation does in Kafka, the ACL is accepted only together with those that allow the rest. One
 * difference remains: each permission lets its holder describe the resource, with its settings.
 */
public final class KafkaPermissions {
    static final String ANY_HOST = "*";
    static final byte ALLOW = 3;

    private static final String USER = "User:";
    private static final String ROLE = "Role:";
    private static final String CLUSTER_NAME = "kafka-cluster";

    /** What Kafka's operations are here, for topics and groups. The first operation of an action is the one that the action is shown as. */
    private static final Map<AclOperation, Action> NAMED = operations(
            AclOperation.READ, Action.ACTION_CONSUME,
            AclOperation.CREATE, Action.ACTION_CREATE,
            AclOperation.DELETE, Action.ACTION_DELETE,
            AclOperation.ALTER, Action.ACTION_ALTER,
            AclOperation.DESCRIBE, Action.ACTION_DESCRIBE,
            AclOperation.DESCRIBE_CONFIGS, Action.ACTION_DESCRIBE,
            AclOperation.ALTER_CONFIGS, Action.ACTION_ALTER);

    private static final Map<ResourceType, Map<AclOperation, Action>> OPERATIONS = new EnumMap<>(Map.of(
            ResourceType.RESOURCE_TYPE_TOPIC,
            withPublish(NAMED),
            ResourceType.RESOURCE_TYPE_GROUP,
            NAMED,
            ResourceType.RESOURCE_TYPE_PRODUCER,
            operations(
                    AclOperation.WRITE, Action.ACTION_PUBLISH,
                    AclOperation.DESCRIBE, Action.ACTION_DESCRIBE,
                    AclOperation.ALTER, Action.ACTION_ALTER),
            ResourceType.RESOURCE_TYPE_CLUSTER,
            operations(
                    AclOperation.ALTER, Action.ACTION_ALTER,
                    AclOperation.DESCRIBE, Action.ACTION_DESCRIBE,
                    AclOperation.CLUSTER_ACTION, Action.ACTION_OPERATE,
                    AclOperation.DESCRIBE_CONFIGS, Action.ACTION_DESCRIBE,
                    AclOperation.ALTER_CONFIGS, Action.ACTION_ALTER)));

    private final Catalog catalog;

    public KafkaPermissions(Catalog catalog) {
        this.catalog = catalog;
    }

    private static Map<AclOperation, Action> operations(Object... pairs) {
        Map<AclOperation, Action> operations = new LinkedHashMap<>();
        for (int i = 0; i < pairs.length; i += 2) {
            operations.put((AclOperation) pairs[i], (Action) pairs[i + 1]);
        }
        return operations;
    }

    private static Map<AclOperation, Action> withPublish(Map<AclOperation, Action> operations) {
        Map<AclOperation, Action> all = new LinkedHashMap<>(operations);
        all.put(AclOperation.WRITE, Action.ACTION_PUBLISH);
        return all;
    }

    /** What the sender of a request may do, as a bit field with Kafka's numbers of operations. */
    public int operations(RequestContext context, ResourceType type, String name) {
        Set<Action> granted = catalog.actions(context, type, name);
        int bits = 0;
        for (Map.Entry<AclOperation, Action> one :
                OPERATIONS.getOrDefault(type, Map.of()).entrySet()) {
            if (granted.contains(one.getValue())) {
                bits |= 1 << one.getKey().code();
            }
        }
        return bits;
    }

    /** An ACL as Kafka's messages have it. */
    record Acl(
            byte resourceType,
            String resource,
            byte patternType,
            String principal,
            String host,
            byte operation,
            byte permission) {
        Acl with(AclOperation other) {
            return new Acl(resourceType, resource, patternType, principal, host, other.code(), permission);
        }
    }

    /** The ACLs that stand for a permission. Together, they would grant it again. */
    static List<Acl> acls(Permission permission) {
        Acl acl = acl(permission);
        return permission.getResourceType() == ResourceType.RESOURCE_TYPE_TOPIC
                        && permission.getAction() == Action.ACTION_ALTER
                ? List.of(acl, acl.with(AclOperation.ALTER_CONFIGS))
                : List.of(acl);
    }

    /** The ACL by which filters find a permission. */
    static Acl acl(Permission permission) {
        String resource = permission.getResource();
        boolean isPrefix = resource.length() > 1 && resource.endsWith("*");
        String grantee = permission.getGrantee();
        return new Acl(
                kafkaType(permission.getResourceType()),
                permission.getResourceType() == ResourceType.RESOURCE_TYPE_CLUSTER
                        ? CLUSTER_NAME
                        : isPrefix ? resource.substring(0, resource.length() - 1) : resource,
                (isPrefix ? PatternType.PREFIXED : PatternType.LITERAL).code(),
                grantee.startsWith(GatewayUsers.ROLE)
                        ? ROLE + grantee.substring(GatewayUsers.ROLE.length())
                        : USER + grantee,
                ANY_HOST,
                operation(permission).code(),
                ALLOW);
    }

    /** An action without a meaning for its resource only lets its holder describe it. */
    private static AclOperation operation(Permission permission) {
        return OPERATIONS.getOrDefault(permission.getResourceType(), Map.of()).entrySet().stream()
                .filter(one -> one.getValue() == permission.getAction())
                .findFirst()
                .map(Map.Entry::getKey)
                .orElse(AclOperation.DESCRIBE);
    }

    /** Kafka has no resource type for subjects and exchanges. */
    static boolean hasAcl(Permission permission) {
        return OPERATIONS.containsKey(permission.getResourceType());
    }

    private static byte kafkaType(ResourceType type) {
        return (switch (type) {
                    case RESOURCE_TYPE_TOPIC -> org.apache.kafka.common.resource.ResourceType.TOPIC;
                    case RESOURCE_TYPE_GROUP -> org.apache.kafka.common.resource.ResourceType.GROUP;
                    case RESOURCE_TYPE_CLUSTER -> org.apache.kafka.common.resource.ResourceType.CLUSTER;
                    case RESOURCE_TYPE_PRODUCER -> org.apache.kafka.common.resource.ResourceType.TRANSACTIONAL_ID;
                    default -> org.apache.kafka.common.resource.ResourceType.UNKNOWN;
                })
                .code();
    }

    /**
     * The permissions that an ACL stands for: several for the operation {@code ALL}.
     *
     * @param together all ACLs of the request
     * @param isHeld whether the grantee of a permission has it already
     * @throws Refusal if permissions cannot say what the ACL says, or would allow more
     */
    static List<Permission> permissions(Acl acl, Set<Acl> together, Predicate<Permission> isHeld) {
        if (acl.permission != ALLOW) {
            throw Refusal.invalid(
                    "revoke permissions instead: a user may do only what is allowed, so nothing needs denying");
        }
        if (!acl.host.equals(ANY_HOST)) {
            throw Refusal.invalid("allow the operation from any host: permissions do not depend on addresses");
        }
        ResourceType type = type(acl.resourceType);
        Map<AclOperation, Action> operations = type == null ? null : OPERATIONS.get(type);
        if (type == null || operations == null) {
            throw Refusal.invalid(
                    "use an ACL for topics, groups, transactional ids or the cluster: others have no meaning here");
        }
        AclOperation operation = AclOperation.fromCode(acl.operation);
        Action action = operations.get(operation);
        if (action == null && operation != AclOperation.ALL) {
            throw Refusal.invalid("leave out the operation " + operation + ": it needs no permission here");
        }
        boolean isPrefix = acl.patternType == PatternType.PREFIXED.code();
        if (!isPrefix && acl.patternType != PatternType.LITERAL.code()) {
            throw Refusal.invalid("use the pattern type LITERAL or PREFIXED: others are only for filters");
        }
        if (type == ResourceType.RESOURCE_TYPE_CLUSTER && !acl.resource.equals(CLUSTER_NAME)) {
            throw Refusal.invalid("name the cluster " + CLUSTER_NAME + ", as in Kafka");
        }
        boolean isAll = !isPrefix && acl.resource.equals("*");
        if (acl.resource.isEmpty()
                || (acl.resource.endsWith("*") && !isAll)) { // a permission for it would cover others
            throw Refusal.invalid("name a resource, a prefix with the pattern type PREFIXED, or all of them as *, not '"
                    + acl.resource + "'");
        }
        Permission.Builder permission = Permission.newBuilder()
                .setGrantee(grantee(acl.principal))
                .setResourceType(type)
                .setResource(type == ResourceType.RESOURCE_TYPE_CLUSTER ? "" : acl.resource + (isPrefix ? "*" : ""));
        if (action != null) {
            Predicate<AclOperation> isAllowed = other -> operations.containsKey(other)
                    && (together.contains(acl.with(other))
                            || isHeld.test(
                                    permission.setAction(operations.get(other)).build()));
            if (!together.contains(acl.with(AclOperation.ALL))
                    && !isHeld.test(permission.setAction(action).build())) {
                checkNotWider(type, operation, isAllowed);
            }
        }
        List<Permission> all = new ArrayList<>();
        for (Action one :
                action == null ? operations.values().stream().distinct().toList() : List.of(action)) {
            all.add(permission.setAction(one).build());
        }
        return all;
    }

    /** @param isAllowed whether the same principal gets, or has, another operation on the same resource */
    private static void checkNotWider(ResourceType type, AclOperation operation, Predicate<AclOperation> isAllowed) {
        if (operation == AclOperation.DESCRIBE_CONFIGS) {
            if (Stream.of(
                            AclOperation.DESCRIBE,
                            AclOperation.READ,
                            AclOperation.WRITE,
                            AclOperation.DELETE,
                            AclOperation.ALTER)
                    .noneMatch(isAllowed)) {
                throw wider("DESCRIBE", operation, "shows more than settings");
            }
            return;
        }
        boolean alters = operation == AclOperation.ALTER || operation == AclOperation.ALTER_CONFIGS;
        switch (type) {
            case RESOURCE_TYPE_TOPIC -> {
                if (alters && !(isAllowed.test(AclOperation.ALTER) && isAllowed.test(AclOperation.ALTER_CONFIGS))) {
                    throw wider(
                            operation == AclOperation.ALTER ? "ALTER_CONFIGS" : "ALTER",
                            operation,
                            "changes both settings and partitions");
                }
            }
            case RESOURCE_TYPE_GROUP -> {
                if (alters || operation == AclOperation.CREATE) {
                    throw wider("ALL", operation, alters ? "moves and purges the group" : "creates the group");
                }
            }
            default -> {
                if (operation == AclOperation.ALTER_CONFIGS && !isAllowed.test(AclOperation.ALTER)) {
                    throw wider("ALTER", operation, "changes users and permissions");
                }
                if (operation == AclOperation.CLUSTER_ACTION && !isAllowed.test(AclOperation.ALTER)) {
                    throw wider("ALTER", operation, "removes nodes and raises the feature level");
                }
            }
        }
    }

    private static Refusal wider(String missing, AclOperation asked, String effect) {
        return Refusal.invalid(
                "allow " + missing + " in the same request, or use 'holdfast permission grant': the permission for "
                        + asked + " also " + effect + ", which " + asked + " alone does not allow in Kafka");
    }

    private static @Nullable ResourceType type(byte kafkaType) {
        return switch (org.apache.kafka.common.resource.ResourceType.fromCode(kafkaType)) {
            case TOPIC -> ResourceType.RESOURCE_TYPE_TOPIC;
            case GROUP -> ResourceType.RESOURCE_TYPE_GROUP;
            case CLUSTER -> ResourceType.RESOURCE_TYPE_CLUSTER;
            case TRANSACTIONAL_ID -> ResourceType.RESOURCE_TYPE_PRODUCER;
            default -> null;
        };
    }

    private static String grantee(String principal) {
        if (principal.startsWith(USER)
                && !principal.equals(USER + "*")
                && !principal.startsWith(USER + GatewayUsers.ROLE)) {
            return principal.substring(USER.length());
        }
        if (principal.startsWith(ROLE)) {
            return GatewayUsers.ROLE + principal.substring(ROLE.length());
        }
        throw Refusal.invalid("name a user as User:name, or a role as Role:name, not '" + principal + "'");
    }
}

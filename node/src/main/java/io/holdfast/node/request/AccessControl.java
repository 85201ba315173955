package io.holdfast.node.request;

import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.metadata.MetadataImage;
import io.holdfast.consensus.metadata.TopicRole;
import io.holdfast.consensus.metadata.TopicUse;
import io.holdfast.consensus.metadata.Users;
import io.holdfast.internal.v1.GroupRow;
import io.holdfast.internal.v1.UserRow;
import io.holdfast.node.metadata.ClusterState;
import io.holdfast.record.WallClock;
import io.holdfast.v1.Action;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.Permission;
import io.holdfast.v1.QueueDeclaration;
import io.holdfast.v1.ResourceType;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Decides which requests a principal is permitted to make, from the users and permissions that this node knows. Nodes have all permissions.
 * A node without connection to the others uses the last permissions it received. Any thread.
 *
 * <p>Only {@link #check} decides about a request. It writes the audit log itself, so no protocol can forget it.
 * {@link #may} and {@link #maySee} only choose what a response shows.
 */
public final class AccessControl {
    private static final String NO_CREDENTIALS =
            "send credentials: a certificate, a user with password, or an API key. This cluster requires them";

    private final ClusterState state;
    private final boolean isEnforced;
    private final Audit audit;
    private final OpenCallRegistry openCalls;

    /** @param isEnforced if false, every principal has all permissions, except to change system topics */
    public AccessControl(ClusterState state, boolean isEnforced, Audit audit) {
        this.state = state;
        this.isEnforced = isEnforced;
        this.audit = audit;
        this.openCalls = new OpenCallRegistry(isEnforced);
    }

    public OpenCallRegistry openCalls() {
        return openCalls;
    }

    /** Whether users and permissions are checked. */
    public boolean isEnforced() {
        return isEnforced;
    }

    /** @param reason one sentence for people */
    public record Decision(boolean isAllowed, String reason) {}

    /**
     * Decides about a request, or about one of its items. Each refusal and each administrative request goes to the audit log.
     *
     * @param call name of the API's call that the request is, or stands for
     * @throws Refusal if the caller is not known, or lacks a permission
     */
    public void check(RequestContext context, String call, List<Need> needs) {
        try {
            checkKnown(context.caller());
            needs.forEach(need -> require(context, need));
        } catch (Refusal refusal) {
            audit.record(context, call, needs, refusal.message());
            throw refusal;
        }
        for (Need need : needs) {
            if (need.isAdministrative() && !context.audited().contains(need)) {
                audit.record(context, call, needs, "");
                return;
            }
        }
    }

    /** See {@link #check(RequestContext, String, List)}. */
    public void check(RequestContext context, String call, Need need) {
        check(context, call, List.of(need));
    }

    /** Like {@link #check}, but only a refusal goes to the audit log. For steps that change nothing, or nothing that lasts. */
    public void checkQuietly(RequestContext context, String call, List<Need> needs) {
        check(context.auditedFor(needs), call, needs);
    }

    /**
     * Like {@link #check}, for a topic that the request reaches without naming it. Only the audit log gets its name.
     *
     * @param what stands for the topic in the refusal, such as {@code the topic with this id}
     * @throws Refusal if the caller may not see the topic
     */
    public void checkFound(RequestContext context, String call, String topic, String what) {
        checkFound(context, call, List.of(Need.topic(Action.ACTION_DESCRIBE, topic)), topic, "describe " + what);
    }

    /**
     * The same for any permissions. The refusal names the topic only to a caller who may see it.
     *
     * @param permission what other callers are told to ask for
     */
    public void checkFound(RequestContext context, String call, List<Need> needs, String topic, String permission) {
        try {
            check(context, call, needs);
        } catch (Refusal e) {
            throw e.reason() == ErrorReason.ERROR_REASON_PERMISSION_DENIED
                            && !maySee(context.principal(), ResourceType.RESOURCE_TYPE_TOPIC, topic)
                    ? Refusal.of(e.reason(), "ask an administrator for the permission to " + permission, e.facts())
                    : e;
        }
    }

    /** Like {@link #check}, for a request that changes what is stored for a subject. See {@link #isOnlyForReplies}. */
    public void checkToStore(RequestContext context, String call, Need need) {
        check(context, call, need);
        if (isOnlyForReplies(context.principal(), need)) {
            String reason =
                    "ask an administrator for the permission to " + need + ": without it, replies are only live";
            audit.record(context, call, List.of(need), reason);
            throw Refusal.of(ErrorReason.ERROR_REASON_PERMISSION_DENIED, reason, need.facts());
        }
    }

    /** Writes the audit line of a checked request that changes the cluster, although its permissions are not administrative. */
    public void audit(RequestContext context, String call, List<Need> needs) {
        audit.record(context, call, needs, "");
    }

    /** Writes the audit line of a request that is refused because something belongs to another user. */
    public void auditRefusal(RequestContext context, String call, String reason) {
        audit.record(context, call, List.of(), reason);
    }

    private void require(RequestContext context, Need need) {
        Principal principal = context.principal();
        if (need.type() == ResourceType.RESOURCE_TYPE_TOPIC && !principal.isNode()) {
            TopicRole.checkClient(need.name(), use(need.action()));
        }
        if (isEnforced && !principal.isNode()) {
            Decision decision = decide(principal, need);
            if (!decision.isAllowed) {
                if (!context.acceptsAnyReplica()) {
                    state.checkLoaded();
                }
                throw principal.kind() == Principal.Kind.ANONYMOUS
                        ? Refusal.of(ErrorReason.ERROR_REASON_UNAUTHENTICATED, decision.reason)
                        : Refusal.of(ErrorReason.ERROR_REASON_PERMISSION_DENIED, decision.reason, need.facts());
            }
        }
    }

    /** @throws Refusal if the caller has not proved who he is, can no longer prove it, or is a user that does not exist */
    public void checkKnown(Caller caller) {
        Principal principal = caller.principal();
        if (!isEnforced || principal.isNode()) {
            return;
        }
        if (principal.kind() == Principal.Kind.ANONYMOUS) {
            throw Refusal.of(ErrorReason.ERROR_REASON_UNAUTHENTICATED, NO_CREDENTIALS);
        }
        UserRow user = state.image().users().get(principal.name());
        if (user == null) {
            state.checkLoaded();
            throw Refusal.of(
                    ErrorReason.ERROR_REASON_UNAUTHENTICATED,
                    "create user '" + principal.name() + "' first: it does not exist");
        }
        if (!caller.isProven().getAsBoolean()) {
            if (WallClock.millis() >= caller.expiresMs()) {
                throw Refusal.loginExpired(principal.name());
            }
            throw Refusal.of(
                    ErrorReason.ERROR_REASON_UNAUTHENTICATED,
                    user.getIssuer().isEmpty()
                            ? "send new credentials: the password or key of user '" + principal.name()
                                    + "' was changed or deleted, or has expired"
                            : "send a token: user '" + principal.name()
                                    + "' belongs to an identity provider, and only its tokens count");
        }
    }

    /** The same authenticator, which also refuses callers that are not known. */
    public Authenticator refusingUnknown(Authenticator authenticator) {
        return (from, authorization, tls) -> {
            Caller caller = authenticator.authenticate(from, authorization, tls);
            checkKnown(caller);
            return caller;
        };
    }

    /** Whether a list may show a resource. */
    public boolean maySee(Principal principal, ResourceType type, String name) {
        return may(principal, new Need(Action.ACTION_DESCRIBE, type, name));
    }

    /** The group as this caller may see it: see {@link PushSecrets}. */
    public GroupRow shown(Principal principal, GroupRow group) {
        return PushSecrets.shown(this, principal, group);
    }

    /** Whether a list may show what a group does in a topic. Groups of different topics and users can have the same name. */
    public boolean maySeeGroup(Principal principal, String topic, String group) {
        Need ofTopic = Need.topic(Action.ACTION_DESCRIBE, topic);
        return may(principal, Need.group(Action.ACTION_DESCRIBE, group, ofTopic)) && may(principal, ofTopic);
    }

    /** Whether the principal has a permission, or needs none. Not for refusing a request: it writes no audit line. */
    public boolean may(Principal principal, Need need) {
        return !isEnforced || principal.isNode() || decide(principal, need).isAllowed;
    }

    /** Whether only the exception for replies gives the principal this permission. It covers live messages, and nothing that is stored. */
    public boolean isOnlyForReplies(Principal principal, Need need) {
        return isEnforced
                && !principal.isNode()
                && SubjectAccess.isForReplies(need)
                && !decide(principal, need, false).isAllowed;
    }

    /** Whether the principal has a role, or needs none. */
    public boolean hasRole(Principal principal, String role) {
        UserRow user = state.image().users().get(principal.name());
        return !isEnforced
                || (user != null
                        && (user.getRolesList().contains(role)
                                || user.getRolesList().contains(Users.ADMINISTRATOR)));
    }

    private static TopicUse use(Action action) {
        return switch (action) {
            case ACTION_DESCRIBE -> TopicUse.DESCRIBE;
            case ACTION_PUBLISH -> TopicUse.APPEND;
            case ACTION_CONSUME -> TopicUse.READ;
            case ACTION_CREATE -> TopicUse.CREATE;
            case ACTION_DELETE -> TopicUse.DELETE;
            case ACTION_ALTER, ACTION_OPERATE, ACTION_UNSPECIFIED, UNRECOGNIZED -> TopicUse.UPDATE;
        };
    }

    /** The decision according to the permissions, even if they are not enforced. */
    public Decision decide(Principal principal, Need need) {
        return decide(principal, need, SubjectAccess.isForReplies(need));
    }

    private Decision decide(Principal principal, Need need, boolean isForReplies) {
        if (principal.kind() == Principal.Kind.ANONYMOUS) {
            return new Decision(false, NO_CREDENTIALS);
        }
        String name = principal.name();
        MetadataImage image = state.image();
        Users users = image.users();
        UserRow user = users.get(name);
        if (user == null) {
            return new Decision(false, "create user '" + name + "' first: it does not exist");
        }
        if (user.getRolesList().contains(Users.ADMINISTRATOR)) {
            return new Decision(true, "user '" + name + "' is an administrator");
        }
        if (isForReplies) {
            return new Decision(true, "every user may " + need + ": it is for replies");
        }
        Permission found = find(users, user, permission -> allows(image, permission, name, need));
        if (found == null) {
            return new Decision(false, "ask an administrator for the permission: user '" + name + "' may not " + need);
        }
        Decision ofQueue = need.type() == ResourceType.RESOURCE_TYPE_TOPIC ? refusalOfQueue(image, user, need) : null;
        return ofQueue != null
                ? ofQueue
                : new Decision(
                        true,
                        "'" + found.getGrantee() + "' has the permission to "
                                + new Need(found.getAction(), found.getResourceType(), found.getResource()));
    }

    /** Null unless the topic is that of a private queue, and the rules of {@link QueueOwners} refuse the user. */
    private @Nullable Decision refusalOfQueue(MetadataImage image, UserRow user, Need need) {
        QueueDeclaration queue = QueueOwners.privateQueue(image, need);
        if (queue == null) {
            return null;
        }
        String name = user.getName();
        if (!QueueOwners.of(queue).equals(name)) {
            Need all = ExchangeAccess.allQueues(need.action(), queue.getNamespace());
            Predicate<Permission> overrides = permission ->
                    allows(image, permission, name, permission.getResource().endsWith("*") ? all : need);
            if (find(image.users(), user, overrides) != null) {
                return null;
            }
            if (QueueOwners.isReserved(queue, need.action())) {
                return new Decision(false, QueueOwners.refusal(queue, need));
            }
        }
        return need.action() != Action.ACTION_CONSUME
                ? null
                : QueueOwners.toReadSources(image.namespaces(), queue).stream()
                        .map(source -> decide(Principal.ofUser(name), source))
                        .filter(decision -> !decision.isAllowed)
                        .findFirst()
                        .orElse(null);
    }

    /** Among the permissions of a user and of its roles. */
    private static @Nullable Permission find(Users users, UserRow user, Predicate<Permission> wanted) {
        Permission found = find(users, user.getName(), wanted);
        for (int i = 0; i < user.getRolesCount() && found == null; i++) {
            found = find(users, Users.ROLE + user.getRoles(i), wanted);
        }
        return found;
    }

    private static @Nullable Permission find(Users users, String grantee, Predicate<Permission> wanted) {
        for (Permission permission : users.permissionsOf(grantee)) {
            if (wanted.test(permission)) {
                return permission;
            }
        }
        return null;
    }

    /** Whether a permission covers a need of its grantee; for a role, of some user. */
    public static boolean allows(MetadataImage image, Permission permission, Need need) {
        String grantee = permission.getGrantee();
        return allows(image, permission, grantee.startsWith(Users.ROLE) ? null : grantee, need);
    }

    /**
     * Whether a permission covers a need of a user, regardless of its grantee.
     *
     * @param user null for some user
     */
    public static boolean allows(MetadataImage image, Permission permission, @Nullable String user, Need need) {
        boolean isOfQueues = permission.getResourceType() == ResourceType.RESOURCE_TYPE_QUEUE;
        Need inPlace = isOfQueues ? QueuePermissions.inPlaceOf(image, need) : null;
        return allows(permission, user, inPlace == null ? need : inPlace);
    }

    private static boolean allows(Permission permission, @Nullable String user, Need need) {
        return permission.getResourceType() == need.type()
                && (permission.getAction() == need.action() || need.action() == Action.ACTION_DESCRIBE)
                && (need.type() == ResourceType.RESOURCE_TYPE_SUBJECT
                        ? SubjectAccess.covers(SubjectAccess.forUser(permission.getResource(), user), need.name())
                        : matches(permission.getResource(), need.name()));
    }

    private static boolean matches(String pattern, String name) {
        return pattern.endsWith("*")
                ? name.startsWith(pattern.substring(0, pattern.length() - 1))
                : pattern.equals(name);
    }
}

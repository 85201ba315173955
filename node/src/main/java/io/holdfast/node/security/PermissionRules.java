package io.holdfast.node.security;

import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.metadata.Users;
import io.holdfast.node.request.SubjectAccess;
import io.holdfast.node.request.SubjectNames;
import io.holdfast.v1.Action;
import io.holdfast.v1.Permission;
import io.holdfast.v1.ResourceType;
import java.util.Set;

/** Which permissions can be granted. Each check throws a {@link Refusal}. */
public final class PermissionRules {
    private static final int RESOURCE_CHARACTERS_MAX = 300;
    private static final Set<Action> ACTIONS_ON_SUBJECTS =
            Set.of(Action.ACTION_PUBLISH, Action.ACTION_CONSUME, Action.ACTION_CREATE);

    private PermissionRules() {}

    /** For the command line, which names the action and the type without the prefixes of the API. */
    public static void check(String grantee, String action, String type, String resource) {
        check(Permission.newBuilder()
                .setGrantee(grantee)
                .setAction(Action.valueOf("ACTION_" + action))
                .setResourceType(ResourceType.valueOf("RESOURCE_TYPE_" + type))
                .setResource(resource)
                .build());
    }

    static void check(Permission permission) {
        String grantee = permission.getGrantee();
        if (grantee.startsWith(Users.ROLE)) {
            UserChanges.checkRole(grantee.substring(Users.ROLE.length()));
        } else {
            UserChanges.checkUser(grantee);
        }
        checkMeaning(permission.getAction(), permission.getResourceType(), permission.getResource());
        if (permission.getResourceType() == ResourceType.RESOURCE_TYPE_SUBJECT) {
            SubjectAccess.checkGranted(permission.getResource());
            if (!ACTIONS_ON_SUBJECTS.contains(permission.getAction())) {
                throw Refusal.invalid("grant publish, consume or create: other actions have no meaning for subjects");
            }
        } else if (permission.getResource().length() > RESOURCE_CHARACTERS_MAX) {
            throw Refusal.invalid("name the resource, or a prefix of its name, with at most " + RESOURCE_CHARACTERS_MAX
                    + " characters");
        }
    }

    static void checkMeaning(Action action, ResourceType type, String resource) {
        if (action == Action.ACTION_UNSPECIFIED || action == Action.UNRECOGNIZED) {
            throw Refusal.invalid("set an action that this version knows");
        }
        if (type == ResourceType.RESOURCE_TYPE_UNSPECIFIED || type == ResourceType.UNRECOGNIZED) {
            throw Refusal.invalid("set a resource type that this version knows");
        }
        if (type == ResourceType.RESOURCE_TYPE_SUBJECT) {
            SubjectNames.filter(resource);
            return;
        }
        if (resource.isEmpty() != (type == ResourceType.RESOURCE_TYPE_CLUSTER)) {
            throw Refusal.invalid("name the resource, or a prefix that ends with *; only the cluster has no name");
        }
        boolean isQueue = type == ResourceType.RESOURCE_TYPE_QUEUE;
        boolean hasNamespace = isQueue || type == ResourceType.RESOURCE_TYPE_EXCHANGE;
        if (hasNamespace && !resource.contains("/") && !resource.endsWith("*")) {
            throw Refusal.invalid("name the " + (isQueue ? "queue" : "exchange") + " as NAMESPACE/NAME, or as '/"
                    + resource + "' in the namespace /");
        }
        if (isQueue && resource.indexOf('/') == resource.length() - 1) {
            throw Refusal.invalid("add the name of a queue, or * for all, to '" + resource + "'");
        }
        // The names of consumer groups, exchanges and queues can contain a *.
        if (type != ResourceType.RESOURCE_TYPE_GROUP
                && !hasNamespace
                && resource.indexOf('*') >= 0
                && resource.indexOf('*') < resource.length() - 1) {
            throw Refusal.invalid("write * only at the end of a prefix, not as in '" + resource + "'");
        }
    }
}

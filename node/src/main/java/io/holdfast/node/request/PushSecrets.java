package io.holdfast.node.request;

import io.holdfast.consensus.Refusal;
import io.holdfast.internal.v1.GroupRow;
import io.holdfast.v1.Action;
import java.net.URI;

/** The path and the query of a push endpoint are its credentials. A description shows them only to a caller who may change the group. */
public final class PushSecrets {
    /** No URL has these brackets, so no version of a node stores an endpoint with them. */
    private static final String HIDDEN = "/<hidden>";

    private PushSecrets() {}

    static GroupRow shown(AccessControl access, Principal caller, GroupRow group) {
        if (!group.getConfig().hasPush() || mayChange(access, caller, group)) {
            return group;
        }
        GroupRow.Builder shown = group.toBuilder();
        shown.getConfigBuilder()
                .getPushBuilder()
                .setEndpoint(masked(group.getConfig().getPush().getEndpoint()));
        return shown.build();
    }

    private static boolean mayChange(AccessControl access, Principal caller, GroupRow group) {
        Need topic = Need.topic(Action.ACTION_CONSUME, group.getTopic());
        return access.may(caller, topic) && access.may(caller, Need.group(Action.ACTION_ALTER, group.getName(), topic));
    }

    private static String masked(String endpoint) {
        URI url = URI.create(endpoint);
        return url.getScheme() + "://" + url.getHost() + (url.getPort() < 0 ? "" : ":" + url.getPort()) + HIDDEN;
    }

    /** @throws Refusal if the endpoint comes from a description that has hidden its secrets */
    public static void checkWhole(String endpoint) {
        if (endpoint.endsWith(HIDDEN)) {
            throw Refusal.invalid("set push.endpoint to the whole URL: " + HIDDEN
                    + " stands for its path and query, which only users who may alter the group can see");
        }
    }
}

package io.holdfast.node.security;

import io.holdfast.internal.v1.UserRow;
import io.holdfast.node.metadata.ClusterState;
import io.holdfast.node.request.Principal;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** The recent usage of users with limits on this node. In memory only; any thread. */
final class UserThrottles {
    private final ClusterState state;
    private final Map<String, UserThrottle> throttles = new ConcurrentHashMap<>();

    UserThrottles(ClusterState state) {
        this.state = state;
    }

    /** The throttle of a user, with its current limits; null if it has none. */
    @Nullable
    UserThrottle of(Principal principal) {
        if (principal.kind() != Principal.Kind.USER) {
            return null;
        }
        UserRow user = state.image().users().get(principal.name());
        if (user == null || !user.hasLimits()) {
            return null;
        }
        UserThrottle throttle = throttles.computeIfAbsent(principal.name(), name -> new UserThrottle());
        throttle.set(user.getLimits());
        return throttle;
    }
}

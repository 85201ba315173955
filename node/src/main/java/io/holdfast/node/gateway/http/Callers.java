package io.holdfast.node.gateway.http;

import io.holdfast.consensus.Refusal;
import io.holdfast.node.request.AccessControl;
import io.holdfast.node.request.Authenticator;
import io.holdfast.node.request.Caller;
import io.holdfast.node.request.Need;
import io.holdfast.node.request.NodeContext;
import io.holdfast.node.request.RequestContext;
import io.netty.handler.codec.http.cookie.Cookie;
import io.netty.handler.codec.http.cookie.ServerCookieDecoder;
import org.jspecify.annotations.Nullable;

/** Finds out who sends a request. Any thread. */
final class Callers {
    private final AccessControl access;
    private final Authenticator authenticator;
    private final boolean isSecured;
    private final String cookie;

    Callers(NodeContext node, Authenticator authenticator) {
        this.access = node.access();
        this.authenticator = authenticator;
        this.isSecured = node.config().security().isEnforced();
        // Cookies do not depend on the port, so each cluster of a machine has its own.
        this.cookie = "__Host-holdfast-" + node.state().clusterId();
    }

    /** Whether the cluster checks users. */
    boolean isSecured() {
        return isSecured;
    }

    /** The cookie of a session. Browsers accept it only over encrypted connections, because of its name. */
    String cookie() {
        return cookie;
    }

    /**
     * The sender of a request.
     *
     * @throws Refusal UNAUTHENTICATED if the cluster requires credentials and they are missing or wrong, QUOTA_EXCEEDED if the user has
     *     too many connections
     */
    Caller of(RequestHead head) {
        return known(head, withoutCheck(head));
    }

    /**
     * The owner of credentials that a request contains elsewhere than in its headers.
     *
     * @throws Refusal UNAUTHENTICATED if they are wrong
     */
    Caller of(RequestHead head, String authorization) {
        return known(head, authenticator.authenticate(head.from(), authorization, head.tls()));
    }

    private Caller known(RequestHead head, Caller caller) {
        access.checkKnown(caller);
        head.connection().usedBy(caller.principal());
        return caller;
    }

    private Caller withoutCheck(RequestHead head) {
        String authorization = head.headers().get("Authorization");
        if (authorization == null) {
            String session = session(head);
            if (session != null) {
                try {
                    return authenticator.authenticate(head.from(), "Bearer " + session, head.tls());
                } catch (Refusal expired) {
                    return authenticator.authenticate(head.from(), null, head.tls());
                }
            }
        }
        return authenticator.authenticate(head.from(), authorization, head.tls());
    }

    private @Nullable String session(RequestHead head) {
        for (Cookie one : ServerCookieDecoder.STRICT.decode(head.header("Cookie"))) {
            if (one.name().equals(cookie)) {
                return one.value();
            }
        }
        return null;
    }

    /** @throws Refusal if the caller lacks a permission */
    void check(RequestHead head, String call, Need need) {
        access.check(context(head, of(head)), call, need);
    }

    /** The context for a call, with a deadline. */
    RequestContext context(RequestHead head, Caller caller) {
        return new RequestContext(
                caller,
                head.from(),
                System.nanoTime() + RequestContext.DEADLINE_DEFAULT.toNanos(),
                false,
                false,
                head.cancelled());
    }
}

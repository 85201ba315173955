package io.holdfast.node.gateway.http;

import com.google.common.util.concurrent.MoreExecutors;
import io.holdfast.consensus.Refusal;
import io.holdfast.node.gateway.Catalog;
import io.holdfast.node.gateway.Logins;
import io.holdfast.node.request.Caller;
import io.holdfast.node.request.RequestContext;
import io.netty.handler.codec.http.cookie.Cookie;
import io.netty.handler.codec.http.cookie.ServerCookieDecoder;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** Finds out who sends a request. Any thread; on the event loop, a slow check throws {@link WouldBlock}. */
final class Callers {
    private final Catalog catalog;
    private final Logins logins;
    private final String cookie;
    private final Executor executor;

    /** The node refuses a check during another one. Each connection adds at most one task. */
    private final Executor passwordChecks;

    Callers(Catalog catalog, Logins logins, Executor executor) {
        this.catalog = catalog;
        this.logins = logins;
        this.executor = executor;
        this.passwordChecks = MoreExecutors.newSequentialExecutor(executor);
        // Cookies do not depend on the port, so each cluster of a machine has its own.
        this.cookie = "__Host-holdfast-" + catalog.clusterId();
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
        return logins.accept(head.socket(), withoutCheck(head));
    }

    /**
     * The owner of credentials that a request contains elsewhere than in its headers.
     *
     * @throws Refusal UNAUTHENTICATED if they are wrong
     */
    Caller of(RequestHead head, String authorization) {
        return logins.accept(head.socket(), identify(head, authorization));
    }

    private Caller withoutCheck(RequestHead head) {
        String authorization = head.headers().get("Authorization");
        if (authorization == null) {
            String session = session(head);
            if (session != null) {
                try {
                    return identify(head, "Bearer " + session);
                } catch (Refusal refusal) {
                    if (refusal.isTemporary()) {
                        throw refusal; // the cookie may be good
                    }
                    return identify(head, null);
                }
            }
        }
        return identify(head, authorization);
    }

    private Caller identify(RequestHead head, @Nullable String authorization) {
        if (authorization != null && logins.checksCredentials(head.socket())) {
            if (logins.mustHash(authorization)) {
                WouldBlock.leaveEventLoop(head, passwordChecks);
            } else if (logins.mayAskProvider(authorization)) {
                WouldBlock.leaveEventLoop(head, executor);
            }
        }
        return logins.identify(head.socket(), authorization);
    }

    private @Nullable String session(RequestHead head) {
        for (Cookie one : ServerCookieDecoder.STRICT.decode(head.header("Cookie"))) {
            if (one.name().equals(cookie)) {
                return one.value();
            }
        }
        return null;
    }

    /** The context for a call of the request's sender. Throws as {@link #of(RequestHead)}. */
    RequestContext context(RequestHead head) {
        return head.socket().jsonResponse().reserving(head.socket().context(of(head)));
    }

    /** @throws Refusal if the sender may not read the metrics */
    void checkMetrics(RequestHead head) {
        catalog.checkMetrics(context(head));
    }
}

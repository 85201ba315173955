package io.holdfast.node.gateway.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.holdfast.consensus.Refusal;
import io.holdfast.node.gateway.GatewayContext;
import io.holdfast.node.gateway.Logins;
import io.holdfast.node.request.Caller;
import io.holdfast.node.request.Principal;
import io.holdfast.v1.ErrorReason;
import io.netty.handler.codec.http.cookie.CookieHeaderNames.SameSite;
import io.netty.handler.codec.http.cookie.DefaultCookie;
import io.netty.handler.codec.http.cookie.ServerCookieEncoder;
import java.util.concurrent.CompletableFuture;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * The session of a browser: POST logs a user in, GET says who is logged in, DELETE logs out. The browser keeps the session in a cookie that
 * scripts cannot read and that is not sent with requests of other sites. All nodes of the cluster accept it.
 */
final class SessionPages implements Pages {
    private static final int BODY_BYTES_MAX = 16 << 10;
    /** Browsers ignore larger ones. */
    private static final int COOKIE_CHARACTERS_MAX = 4_000;

    private final GatewayContext gateway;
    private final Callers callers;
    private final Logins logins;

    SessionPages(GatewayContext gateway, Callers callers, Logins logins) {
        this.gateway = gateway;
        this.callers = callers;
        this.logins = logins;
    }

    @Override
    public Opened open(RequestHead head) {
        return switch (head.method().name()) {
            case "GET" -> Opened.withoutBody(describe(who(head)));
            case "DELETE" -> Opened.withoutBody(describe(Principal.ANONYMOUS).with("Set-Cookie", cookie("", 0)));
            case "POST" ->
                new Opened(
                        BODY_BYTES_MAX,
                        body -> CompletableFuture.supplyAsync(() -> logIn(head, body), gateway.executor()));
            default -> throw Problems.wrongMethod("DELETE, GET, POST");
        };
    }

    private Principal who(RequestHead head) {
        try {
            return callers.of(head).principal();
        } catch (Refusal refusal) {
            if (refusal.reason() != ErrorReason.ERROR_REASON_UNAUTHENTICATED) {
                throw refusal; // temporary, so the user need not log in again
            }
            return Principal.ANONYMOUS;
        }
    }

    private Answer describe(Principal principal) {
        ObjectNode session = JsonNodeFactory.instance
                .objectNode()
                .put("secured", logins.areRequired())
                .put("user", principal.name())
                .put("node", gateway.catalog().nodeId());
        return Answer.json(session.toString().getBytes(UTF_8));
    }

    private Answer logIn(RequestHead head, byte[] body) {
        if (!logins.areRequired()) {
            return describe(Principal.ANONYMOUS);
        }
        ObjectNode request = RequestJson.parse(body);
        String token = text(request, "token");
        String user = text(request, "user");
        String password = text(request, "password");
        if (!request.isEmpty() || token.isEmpty() == user.isEmpty()) {
            throw Refusal.invalid("send user and password, or the API key or token of a user as token");
        }
        if (!token.isEmpty()) {
            // Ends with the key or token, because it is the session.
            return describe(callers.of(head, "Bearer " + token).principal())
                    .with("Set-Cookie", cookie(token, Logins.SESSION_DURATION.toSeconds()));
        }
        Caller caller = callers.of(head, Logins.basic(user, password));
        return describe(caller.principal())
                .with("Set-Cookie", cookie(logins.newSession(caller), Logins.SESSION_DURATION.toSeconds()));
    }

    /** Removes a field and returns its text; empty if it is missing. */
    private static String text(ObjectNode request, String field) {
        JsonNode value = request.remove(field);
        return value == null ? "" : value.asString("");
    }

    private String cookie(String session, long seconds) {
        DefaultCookie cookie = new DefaultCookie(callers.cookie(), session);
        cookie.setPath("/");
        cookie.setMaxAge(seconds);
        cookie.setHttpOnly(true);
        cookie.setSecure(true);
        cookie.setSameSite(SameSite.Strict);
        String header;
        try {
            header = ServerCookieEncoder.STRICT.encode(cookie);
        } catch (IllegalArgumentException e) {
            throw Refusal.invalid("check the token: it contains invalid characters");
        }
        if (header.length() > COOKIE_CHARACTERS_MAX) {
            throw Refusal.invalid(
                    "log in with an API key: browsers do not accept a cookie of " + header.length() + " characters");
        }
        return header;
    }
}

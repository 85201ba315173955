package io.holdfast.node.gateway.http;

import com.google.common.base.Suppliers;
import io.holdfast.consensus.Refusal;
import io.holdfast.node.gateway.GatewayContext;
import io.holdfast.node.gateway.Logins;
import io.holdfast.node.request.RequestContext;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Everything below {@code /v1}: the calls of the API, streams of events, sessions of browsers, and the description of all this. */
final class ApiPages implements Pages {
    private static final String SESSION = "/v1/session";
    private static final String DESCRIPTION = "/v1/openapi.json";

    private final SiteCheck sites;
    private final Callers callers;
    private final Executor executor;
    private final int bodyBytesMax;
    private final List<Routed<?, ?>> routes = new ArrayList<>();
    private final SessionPages sessions;
    private final EventPages events;
    private final Supplier<Answer> description;

    private record Routed<Q, R>(Route route, JsonCall<Q, R> call) {}

    /** A route that fits a path, with the values of its variables. */
    private record Match(Routed<?, ?> to, Map<String, String> variables) {}

    ApiPages(GatewayContext gateway, Logins logins) {
        this.sites = SiteCheck.of(gateway.config());
        this.callers = new Callers(gateway.catalog(), logins, gateway.executor());
        this.executor = gateway.executor();
        this.bodyBytesMax = 2 * gateway.config().limits().batchBytesMax();
        this.sessions = new SessionPages(gateway, callers, logins);
        this.events = new EventPages(gateway);
        gateway.operations().unary().forEach(one -> add(new JsonCall<>(one)));
        description = Suppliers.memoize(() ->
                Answer.json(OpenApi.describe(routes.stream().map(Routed::route).toList())));
    }

    private <Q, R> void add(JsonCall<Q, R> call) {
        Route.of(call.descriptor()).forEach(route -> routes.add(new Routed<>(route, call)));
    }

    Callers callers() {
        return callers;
    }

    @Override
    public Opened open(RequestHead head) {
        sites.check(head);
        if (head.path().equals(DESCRIPTION) && head.isGet()) {
            return Opened.withoutBody(description.get());
        }
        if (head.path().equals(SESSION)) {
            return sessions.open(head);
        }
        RequestContext context = callers.context(head);
        Opened stream = events.open(head, context);
        return stream == null ? call(head, context) : stream;
    }

    private Opened call(RequestHead head, RequestContext context) {
        Match match = match(head);
        Route route = match.to.route;
        return new Opened(
                route.body().isEmpty() ? 0 : bodyBytesMax,
                body -> CompletableFuture.supplyAsync(() -> answer(match, head, context.afterUpload(), body), executor)
                        .thenCompose(answer -> answer));
    }

    private static CompletableFuture<Answer> answer(
            Match match, RequestHead head, RequestContext context, byte[] body) {
        return match.to.call.answer(match.to.route, match.variables, head, context, body);
    }

    private Match match(RequestHead head) {
        Route.Parts parts = Route.Parts.of(head.path());
        TreeSet<String> otherMethods = new TreeSet<>();
        for (Routed<?, ?> one : routes) {
            Map<String, String> variables = variables(one.route, parts);
            if (variables != null && one.route.method().equals(head.method())) {
                return new Match(one, variables);
            }
            if (variables != null) {
                otherMethods.add(one.route.method().name());
            }
        }
        throw otherMethods.isEmpty()
                ? Problems.notFound("see /v1/openapi.json for all paths: there is no " + head.path())
                : Problems.wrongMethod(String.join(", ", otherMethods));
    }

    private static @Nullable Map<String, String> variables(Route route, Route.Parts parts) {
        try {
            return route.match(parts);
        } catch (IllegalArgumentException e) {
            throw Refusal.invalid("correct the path: " + e.getMessage());
        }
    }
}

package io.holdfast.node.gateway.http;

import com.google.common.base.CharMatcher;
import com.google.common.base.Splitter;
import com.google.common.collect.Maps;
import io.holdfast.consensus.FutureFailures;
import io.holdfast.node.gateway.ClientSocket;
import io.holdfast.node.gateway.GatewayContext;
import io.holdfast.node.gateway.JsonGateway;
import io.holdfast.node.gateway.Logins;
import io.holdfast.node.request.Errors;
import io.holdfast.node.request.RequestContext;
import io.netty.handler.codec.http.QueryStringDecoder;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/** Serves a {@link JsonGateway} on its port. Any thread. */
public final class JsonPages implements Pages {
    private final JsonGateway gateway;
    private final SiteCheck sites;
    private final Callers callers;
    private final Executor executor;

    public JsonPages(GatewayContext context, Logins logins, JsonGateway gateway) {
        this.gateway = gateway;
        this.sites = SiteCheck.of(context.config());
        this.callers = new Callers(context.catalog(), logins, context.executor());
        this.executor = context.executor();
    }

    /** Takes a new connection. */
    public void serve(ClientSocket socket) {
        HttpServer.connect(socket, this, executor);
    }

    @Override
    public Opened open(RequestHead head) {
        sites.check(head);
        RequestContext context = callers.context(head);
        List<String> path = Splitter.on('/')
                .splitToStream(CharMatcher.is('/').trimFrom(head.path()))
                .map(segment -> QueryStringDecoder.decodeComponent(segment.replace("+", "%2B")))
                .toList();
        Map<String, String> query = Maps.transformValues(head.query(), values -> values.get(values.size() - 1));
        return new Opened(
                gateway.bodyBytesMax(),
                body -> CompletableFuture.completedFuture(new JsonGateway.Request(
                                context.afterUpload(), head.method().name(), path, query, head::header, body))
                        .thenComposeAsync(gateway::answer, executor)
                        .thenApply(response -> {
                            if (head.isGet()) {
                                head.socket()
                                        .jsonResponse()
                                        .checkFits(response.json().size());
                            }
                            return new Answer(
                                    response.status(), Answer.JSON, response.json(), response.headers(), null, null);
                        }));
    }

    @Override
    public Answer refusal(Throwable failure, RequestHead head) {
        Answer own = Problems.answer(failure, null);
        JsonGateway.Response response = gateway.refusal(
                own.status(),
                FutureFailures.of(failure) instanceof Problems.HttpRefusal http
                        ? String.valueOf(http.getMessage())
                        : Errors.refusal(failure).message());
        Map<String, String> headers = new HashMap<>(own.headers());
        headers.putAll(response.headers());
        return new Answer(response.status(), Answer.JSON, response.json(), headers, null, null);
    }
}

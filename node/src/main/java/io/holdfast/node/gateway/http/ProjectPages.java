package io.holdfast.node.gateway.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import io.holdfast.node.gateway.GatewayContext;
import io.holdfast.node.request.ApiService;
import io.holdfast.node.request.GrpcDialect;
import io.holdfast.node.request.LargeMessageLimiter;
import io.holdfast.node.request.RequestContext;
import io.netty.handler.codec.http.HttpMethod;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/** Everything below {@code /v1/projects}: the REST form of Google Pub/Sub, with the plain JSON of Protobuf. */
final class ProjectPages implements Pages {
    /** Enough for 10 MB in Base64. */
    private static final int BODY_BYTES_MAX = 16 << 20;

    /** Google's clients send them to every service. They only choose among forms of JSON that these clients all read. */
    private static final Set<String> IGNORED_PARAMETERS = Set.of(
            "alt", "$alt", "enum-encoding", "enum-encoding=int", "prettyPrint", "$prettyPrint", "$.xgafv", "quotaUser");

    private static final Set<String> IAM_VERBS = Set.of("getIamPolicy", "setIamPolicy", "testIamPermissions");
    private static final JsonFormat.Printer PRINTER = JsonFormat.printer().omittingInsignificantWhitespace();

    private final LargeMessageLimiter large;
    private final SiteCheck sites;
    private final Callers callers;
    private final GrpcDialect dialect;
    private final Executor executor;
    private final List<Routed> routes = new ArrayList<>();

    private record Routed(ProjectRoute route, JsonCall<?, ?> call) {}

    ProjectPages(GatewayContext gateway, Callers callers, List<ApiService> services, GrpcDialect dialect) {
        this.sites = SiteCheck.of(gateway.config());
        this.callers = callers;
        this.dialect = dialect;
        this.executor = gateway.executor();
        this.large = gateway.newConversions();
        services.forEach(service -> service.unary().forEach(one -> {
            JsonCall<?, ?> call = new JsonCall<>(one);
            ProjectRoute route = ProjectRoute.of(call.descriptor());
            if (route != null) {
                routes.add(new Routed(route, call));
            }
        }));
    }

    static boolean has(String path) {
        return path.startsWith("/v1/projects/");
    }

    @Override
    public Opened open(RequestHead head) {
        sites.check(head);
        head.socket().setProtocol(dialect.protocol());
        String authorization = dialect.authorization(head.headers()::get);
        RequestContext context = head.socket()
                .jsonResponse()
                .reserving(head.socket()
                        .context(authorization == null ? callers.of(head) : callers.of(head, authorization)));
        // Java's HTTP client cannot send PATCH.
        HttpMethod method = head.method().equals(HttpMethod.POST)
                        && head.header("X-HTTP-Method-Override").equals("PATCH")
                ? HttpMethod.PATCH
                : head.method();
        for (Routed one : routes) {
            String name = one.route.match(method, head.path());
            if (name != null) {
                return new Opened(
                        BODY_BYTES_MAX,
                        body -> convert(body.length, () -> request(one, name, head, body))
                                .thenCompose(request -> one.call.run(context.afterUpload(), request))
                                .thenCompose(response ->
                                        convert(response.getSerializedSize(), () -> answer(head, response))));
            }
        }
        if (IAM_VERBS.contains(Route.Parts.of(head.path()).verb())) {
            throw Problems.notImplemented("grant permissions with holdfast permission: Holdfast has no IAM policies");
        }
        throw Problems.notFound("check the method and the path: Pub/Sub has no " + method + " " + head.path());
    }

    /** Runs a conversion from or to JSON. */
    private <T> CompletableFuture<T> convert(int bytes, Supplier<T> conversion) {
        return large.run(bytes, () -> CompletableFuture.supplyAsync(conversion, executor));
    }

    private static Message request(Routed to, String name, RequestHead head, byte[] body) {
        Message prototype = to.call.prototype();
        RequestJson request = to.route.body().isEmpty()
                ? RequestJson.empty(prototype.getDescriptorForType())
                : RequestJson.ofBody(prototype.getDescriptorForType(), to.route.body(), body);
        request.set(to.route.field(), List.of(name));
        head.query().forEach((field, values) -> {
            if (!IGNORED_PARAMETERS.contains(field)) {
                request.set(field, values);
            }
        });
        return request.build(prototype);
    }

    private static Answer answer(RequestHead head, Message response) {
        try {
            byte[] json = PRINTER.print(response).getBytes(UTF_8);
            if (head.isGet()) {
                head.socket().jsonResponse().checkFits(json.length);
            }
            return Answer.json(json);
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException("a response has a field of an unknown type", e);
        }
    }

    @Override
    public Answer refusal(Throwable failure, RequestHead head) {
        return ProjectProblems.answer(failure, dialect);
    }
}

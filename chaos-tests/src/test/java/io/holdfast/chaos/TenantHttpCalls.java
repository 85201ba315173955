package io.holdfast.chaos;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.api.AnnotationsProto;
import com.google.api.HttpRule;
import com.google.common.base.CaseFormat;
import io.grpc.MethodDescriptor;
import io.grpc.protobuf.ProtoMethodDescriptorSupplier;
import io.holdfast.chaos.TenantTable.Answer;
import java.net.URLEncoder;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.StringJoiner;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Sends the rows of a {@link TenantTable} to the HTTP routes of their calls. Of several routes, it takes the first that fits the request. */
final class TenantHttpCalls implements TenantTable.Calls {
    private static final Pattern VARIABLE = Pattern.compile("\\{([\\w.]+)[^}]*}");

    private final Map<String, MethodDescriptor<?, ?>> methods;
    private final HttpCaller http;
    private final Set<HttpRule> unused = new HashSet<>();
    private boolean takesLastRoute;

    TenantHttpCalls(RunningCluster cluster, Map<String, MethodDescriptor<?, ?>> methods) {
        this.methods = methods;
        http = HttpCaller.trusting(cluster);
        methods.keySet().forEach(call -> unused.addAll(routes(call)));
    }

    void takeLastRoutes() {
        takesLastRoute = true;
    }

    Set<HttpRule> unusedRoutes() {
        return unused;
    }

    private List<HttpRule> routes(String call) {
        HttpRule first = ((ProtoMethodDescriptorSupplier) methods.get(call).getSchemaDescriptor())
                .getMethodDescriptor()
                .getOptions()
                .getExtension(AnnotationsProto.http);
        return first.getPatternCase() == HttpRule.PatternCase.PATTERN_NOT_SET
                ? List.of()
                : Stream.concat(Stream.of(first), first.getAdditionalBindingsList().stream())
                        .toList();
    }

    @Override
    public boolean has(String call) {
        return !routes(call).isEmpty();
    }

    @Override
    public Answer send(String user, String call, JsonNode request) {
        List<HttpRule> fitting = routes(call).stream()
                .filter(route -> VARIABLE.matcher(template(route))
                        .results()
                        .noneMatch(variable -> request.at(pointer(variable)).isMissingNode()))
                .toList();
        HttpRule route = fitting.get(takesLastRoute ? fitting.size() - 1 : 0);
        unused.remove(route);
        String path = VARIABLE.matcher(template(route))
                .replaceAll(variable ->
                        remove(request, pointer(variable)).asString().replace(":", "%3A"));
        StringJoiner query = new StringJoiner("&", "?", "").setEmptyValue("");
        String body = request.toString();
        if (!route.getBody().equals("*")) {
            body = route.getBody().isEmpty()
                    ? ""
                    : remove(request, "/" + route.getBody()).toString();
            addParameters("", request, query);
        }
        HttpCaller.Answer answer = http.with("Authorization", TwoTenants.basic(user))
                .send(
                        route.getPatternCase().name(),
                        TwoTenants.NODE,
                        path + query,
                        body.isEmpty() ? "" : "application/json",
                        body);
        return answer.status() == 200
                ? TenantGrpcCalls.answer(answer.json())
                : new Answer(TenantTable.json("{}"), answer.json().toString());
    }

    private static String template(HttpRule route) {
        return (String) route.getField(HttpRule.getDescriptor()
                .findFieldByNumber(route.getPatternCase().getNumber()));
    }

    private static String pointer(MatchResult variable) {
        return "/"
                + CaseFormat.LOWER_UNDERSCORE
                        .to(CaseFormat.LOWER_CAMEL, variable.group(1))
                        .replace('.', '/');
    }

    private static JsonNode remove(JsonNode request, String pointer) {
        int last = pointer.lastIndexOf('/');
        return ((ObjectNode) request.at(pointer.substring(0, last))).remove(pointer.substring(last + 1));
    }

    private static void addParameters(String name, JsonNode value, StringJoiner query) {
        if (value.isObject()) {
            value.properties()
                    .forEach(field -> addParameters(
                            (name.isEmpty() ? "" : name + ".") + field.getKey(), field.getValue(), query));
        } else if (value.isArray()) {
            value.forEach(element -> addParameters(name, element, query));
        } else {
            query.add(name + "=" + URLEncoder.encode(value.asString(), UTF_8));
        }
    }
}

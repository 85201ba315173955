package io.holdfast.node.gateway.http;

import com.google.api.AnnotationsProto;
import com.google.api.HttpRule;
import com.google.common.base.Splitter;
import com.google.protobuf.Descriptors.MethodDescriptor;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.QueryStringDecoder;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A path that leads to a call of the API, from the option {@code google.api.http} of the call. Its variables take one part of the path each.
 *
 * @param parts of the path, such as {@code topics} or {@code {name}}
 * @param verb after the colon at the end of the path; empty if there is none
 * @param body field that the body contains, {@code *} for the whole request; empty if there is no body
 */
record Route(MethodDescriptor call, HttpMethod method, String path, List<String> parts, String verb, String body) {
    static List<Route> of(MethodDescriptor call) {
        List<Route> routes = new ArrayList<>();
        HttpRule rule = call.getOptions().getExtension(AnnotationsProto.http);
        if (rule.getPatternCase() != HttpRule.PatternCase.PATTERN_NOT_SET) {
            routes.add(of(call, rule));
            rule.getAdditionalBindingsList().forEach(more -> routes.add(of(call, more)));
        }
        return routes;
    }

    private static Route of(MethodDescriptor call, HttpRule rule) {
        return switch (rule.getPatternCase()) {
            case GET -> of(call, HttpMethod.GET, rule.getGet(), rule.getBody());
            case POST -> of(call, HttpMethod.POST, rule.getPost(), rule.getBody());
            case PATCH -> of(call, HttpMethod.PATCH, rule.getPatch(), rule.getBody());
            case DELETE -> of(call, HttpMethod.DELETE, rule.getDelete(), rule.getBody());
            default -> throw new IllegalStateException(call.getFullName() + " has a route of an unknown kind");
        };
    }

    private static Route of(MethodDescriptor call, HttpMethod method, String path, String body) {
        Parts parts = Parts.of(path);
        return new Route(call, method, path, parts.parts, parts.verb, body);
    }

    /** A path, taken apart. */
    record Parts(List<String> parts, String verb) {
        static Parts of(String path) {
            int colon = path.indexOf(':', path.lastIndexOf('/'));
            return new Parts(
                    Splitter.on('/').splitToList(path.substring(1, colon < 0 ? path.length() : colon)),
                    colon < 0 ? "" : path.substring(colon + 1));
        }
    }

    /**
     * The values of the variables, by field; null if the path is another one.
     *
     * @throws IllegalArgumentException if a value is not encoded correctly
     */
    @Nullable
    Map<String, String> match(Parts asked) {
        if (asked.parts.size() != parts.size() || !asked.verb.equals(verb)) {
            return null;
        }
        Map<String, String> variables = new HashMap<>();
        for (int i = 0; i < parts.size(); i++) {
            String part = parts.get(i);
            String value = asked.parts.get(i);
            if (part.startsWith("{") && !value.isEmpty()) {
                // Only in a query does a plus sign stand for a space.
                variables.put(
                        part.substring(1, part.length() - 1),
                        QueryStringDecoder.decodeComponent(value.replace("+", "%2B")));
            } else if (!part.equals(value)) {
                return null;
            }
        }
        return variables;
    }
}

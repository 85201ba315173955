package io.holdfast.node.gateway.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.reflect.ClassPath;
import com.google.protobuf.Descriptors.MethodDescriptor;
import io.grpc.ServiceDescriptor;
import io.grpc.protobuf.ProtoMethodDescriptorSupplier;
import io.holdfast.v1.ConsumerGroupOuterClass;
import io.netty.handler.codec.http.HttpMethod;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class RouteTest {
    /** The calls with one response of all services of the API. */
    static List<MethodDescriptor> calls() throws IOException, ReflectiveOperationException {
        List<MethodDescriptor> calls = new ArrayList<>();
        for (ClassPath.ClassInfo type :
                ClassPath.from(RouteTest.class.getClassLoader()).getTopLevelClasses("io.holdfast.v1")) {
            if (type.getSimpleName().endsWith("ServiceGrpc")) {
                ServiceDescriptor service = (ServiceDescriptor)
                        type.load().getMethod("getServiceDescriptor").invoke(null);
                service.getMethods().stream()
                        .filter(method -> method.getType() == io.grpc.MethodDescriptor.MethodType.UNARY)
                        .map(method ->
                                ((ProtoMethodDescriptorSupplier) method.getSchemaDescriptor()).getMethodDescriptor())
                        .forEach(calls::add);
            }
        }
        assertThat(calls).hasSizeGreaterThan(50);
        return calls;
    }

    static List<Route> routes() throws IOException, ReflectiveOperationException {
        return calls().stream().flatMap(call -> Route.of(call).stream()).toList();
    }

    @Test
    void shouldLeadToEachCall() throws Exception {
        for (MethodDescriptor call : calls()) {
            assertThat(Route.of(call)).as(call.getFullName()).isNotEmpty();
        }
    }

    @Test
    void shouldLeadToOneCallEach() throws Exception {
        List<Route> routes = routes();
        for (Route route : routes) {
            Route.Parts path = Route.Parts.of(route.path().replaceAll("\\{[a-z_.]+}", "7"));
            assertThat(routes)
                    .filteredOn(one -> one.method().equals(route.method()) && one.match(path) != null)
                    .containsExactly(route);
        }
    }

    /** A link must not change anything. */
    @Test
    void shouldGetOnlyWhatHasNoSideEffects() throws Exception {
        for (Route route : routes()) {
            if (route.method().equals(HttpMethod.GET)) {
                assertThat(route.call().getOptions().getIdempotencyLevel().name())
                        .as(route.path())
                        .isEqualTo("NO_SIDE_EFFECTS");
            }
        }
    }

    @Test
    void shouldTakeVariablesFromThePath() throws Exception {
        Route poll = routes().stream()
                .filter(route -> route.call().getName().equals("Poll"))
                .findFirst()
                .orElseThrow();
        assertThat(poll.match(Route.Parts.of("/v1/topics/a%2Fb/queueGroups/mail:poll")))
                .isEqualTo(Map.of("topic", "a/b", "group", "mail"));
        for (String other : List.of(
                "/v1/topics/a/queueGroups/mail",
                "/v1/topics/a/queueGroups/mail:settle",
                "/v1/topics//queueGroups/mail:poll",
                "/v1/topics/a/b/queueGroups/mail:poll",
                "/v2/topics/a/queueGroups/mail:poll",
                "/v1/topics/a/queueGroups/mail:poll/",
                "/",
                "//")) {
            assertThat(poll.match(Route.Parts.of(other))).as(other).isNull();
        }
    }

    @Test
    void shouldTakeAnyNameFromAPath() {
        Route describe = Route.of(ConsumerGroupOuterClass.getDescriptor()
                        .findServiceByName("ConsumerGroupService")
                        .findMethodByName("DescribeConsumerGroup"))
                .get(0);

        assertThat(describe.match(Route.Parts.of("/v1/consumerGroups/a+b%2Fc%3Ad%20%25%C3%BC")))
                .containsEntry("name", "a+b/c:d %ü");
    }
}

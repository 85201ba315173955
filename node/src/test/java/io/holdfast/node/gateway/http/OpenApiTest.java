package io.holdfast.node.gateway.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.swagger.v3.parser.OpenAPIV3Parser;
import io.swagger.v3.parser.core.models.ParseOptions;
import io.swagger.v3.parser.core.models.SwaggerParseResult;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** What generators of clients rely on. */
class OpenApiTest {
    private static final Pattern VARIABLE = Pattern.compile("\\{([^}]+)}");

    @Test
    void shouldFollowTheStandard() throws Exception {
        ParseOptions options = new ParseOptions();
        options.setResolve(true);

        SwaggerParseResult parsed = new OpenAPIV3Parser()
                .readContents(new String(OpenApi.describe(RouteTest.routes()), UTF_8), null, options);

        assertThat(parsed.getMessages()).isEmpty();
        assertThat(parsed.getOpenAPI().getPaths()).hasSizeGreaterThan(40);
    }

    @Test
    void shouldDescribeAllRoutes() throws Exception {
        List<Route> routes = RouteTest.routes();
        JsonNode document = new ObjectMapper().readTree(OpenApi.describe(routes));

        for (JsonNode reference : document.findValues("$ref")) {
            JsonNode target = document.at(reference.asString().substring(1));
            assertThat(target.isMissingNode()).as(reference.asString()).isFalse();
        }
        Set<String> names = new HashSet<>();
        for (Route route : routes) {
            JsonNode operation = document.get("paths")
                    .path(route.path())
                    .path(route.method().name().toLowerCase(Locale.ROOT));
            assertThat(names.add(operation.path("operationId").asString()))
                    .as("%s has a name of its own", route.path())
                    .isTrue();
            List<String> variables = VARIABLE.matcher(route.path())
                    .results()
                    .map(variable -> variable.group(1))
                    .toList();
            Set<String> parameters = new HashSet<>();
            for (JsonNode parameter : operation.get("parameters")) {
                String name = parameter.get("name").asString();
                assertThat(parameters.add(name))
                        .as("%s once in %s", name, route.path())
                        .isTrue();
                assertThat(parameter.get("in").asString()).isEqualTo(variables.contains(name) ? "path" : "query");
            }
            assertThat(parameters).as(route.path()).containsAll(variables);
        }
    }
}

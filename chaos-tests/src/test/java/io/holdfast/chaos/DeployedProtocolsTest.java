package io.holdfast.chaos;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.cli.local.LocalGateway;
import io.holdfast.node.config.Setting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.dataformat.yaml.YAMLMapper;

/** Each protocol with a port of its own is in all ways to run a cluster. {@link HelmChartTest} checks the chart's Service. */
class DeployedProtocolsTest {
    private static final Path ROOT = Path.of("..");

    @ParameterizedTest
    @MethodSource("io.holdfast.node.config.Setting#gatewayPorts")
    void shouldOpenTheUsualPortInLaunchersAndCompose(Setting setting) throws IOException {
        LocalGateway local = Stream.of(LocalGateway.values())
                .filter(one -> one.setting() == setting)
                .findFirst()
                .orElseThrow();
        Set<String> published = new HashSet<>();
        try (var files = Files.newDirectoryStream(ROOT.resolve("deploy"), "compose*.yaml")) {
            for (Path file : files) {
                for (JsonNode service : new YAMLMapper().readTree(file.toFile()).path("services")) {
                    if (service.path("environment")
                                    .path(setting.environmentName())
                                    .asInt()
                            == local.port(7400)) {
                        service.path("ports").forEach(port -> published.add(port.asString()));
                    }
                }
            }
        }

        assertThat(published)
                .containsAll(Stream.of(7400, 7410, 7420)
                        .map(api -> "127.0.0.1:" + local.port(api) + ":" + local.port(7400))
                        .toList());
        assertThat(ROOT.resolve("deploy/helm/holdfast/values.yaml"))
                .content(UTF_8)
                .contains(setting.environmentName());
    }

    @Test
    void shouldReleaseEachDeploymentFileThatTheManualNames() throws IOException {
        List<String> released = Files.readAllLines(ROOT.resolve("deploy/documentation.txt"));
        Set<String> named = new TreeSet<>();
        try (Stream<Path> pages =
                Stream.concat(Stream.of(ROOT.resolve("README.md")), Files.walk(ROOT.resolve("docs")))) {
            for (Path page :
                    pages.filter(file -> file.toString().endsWith(".md")).toList()) {
                Pattern.compile("deploy/[\\w./-]+\\.(yaml|json)")
                        .matcher(Files.readString(page))
                        .results()
                        .forEach(found -> named.add(found.group()));
            }
        }

        assertThat(named)
                .isNotEmpty()
                .allMatch(file -> Files.exists(ROOT.resolve(file))
                        && released.stream()
                                .anyMatch(glob -> ROOT.getFileSystem()
                                        .getPathMatcher("glob:" + glob)
                                        .matches(Path.of(file))));
    }
}

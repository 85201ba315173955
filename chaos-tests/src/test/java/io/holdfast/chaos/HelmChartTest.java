package io.holdfast.chaos;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.marcnuri.helm.Helm;
import com.marcnuri.helm.LintResult;
import com.marcnuri.helm.TemplateCommand;
import io.holdfast.node.config.ConfigSource;
import io.holdfast.node.config.NodeConfig;
import io.holdfast.node.config.Setting;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.StreamSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.dataformat.yaml.YAMLMapper;

/** The chart, linted and rendered by Helm itself. */
class HelmChartTest {
    private static final Path CHART =
            Path.of("..", "deploy", "helm", "holdfast").toAbsolutePath();
    private static final Path VALUES =
            Path.of("..", "deploy", "test", "chart-values.yaml").toAbsolutePath();

    /** Without certificates, unless the values name some. */
    private static List<JsonNode> render(Map<String, Object> values, Path... files) throws Exception {
        Map<String, Object> all = new HashMap<>(values);
        all.put("insecure", true);
        return renderOnly(all, files);
    }

    private static List<JsonNode> renderOnly(Map<String, Object> values, Path... files) throws Exception {
        TemplateCommand template = new Helm(CHART).template().withName("log").withNamespace("prod");
        values.forEach(template::set);
        List.of(files).forEach(template::withValuesFile);
        List<JsonNode> all = new ArrayList<>();
        try (var documents = new YAMLMapper().readerFor(JsonNode.class).<JsonNode>readValues(template.call())) {
            documents.forEachRemaining(all::add);
        }
        all.removeIf(JsonNode::isNull);
        return all;
    }

    private static JsonNode only(List<JsonNode> all, String kind, String name) {
        List<JsonNode> found = all.stream()
                .filter(one -> one.get("kind").asString().equals(kind)
                        && one.at("/metadata/name").asString().equals(name))
                .toList();
        assertThat(found).as("%s %s", kind, name).hasSize(1);
        return found.get(0);
    }

    private static JsonNode container(List<JsonNode> all) {
        return only(all, "StatefulSet", "log").at("/spec/template/spec/containers/0");
    }

    /** What the kubelet and the container's shell make of the environment for one pod. */
    private static NodeConfig configOf(JsonNode container, int pod) {
        Map<String, String> environment = new HashMap<>();
        for (JsonNode one : container.get("env")) {
            if (one.has("value")) {
                environment.put(one.get("name").asString(), one.get("value").asString());
            }
        }
        environment.put("HOLDFAST_NODE_ID", Integer.toString(pod + 1));
        environment.put("HOLDFAST_NODE_HOST", "log-" + pod + ".log-nodes.prod.svc");
        return ConfigSource.load(null, environment, List.of());
    }

    @Test
    void lintHasNothingToSay() {
        LintResult result = new Helm(CHART).lint().strict().call();
        assertThat(result.isFailed()).as("%s", result.getMessages()).isFalse();
        assertThat(result.getMessages()).noneMatch(message -> message.contains("WARNING"));
    }

    @Test
    void shouldTurnSecurityOffOnlyIfTheUserNamesThat() throws Exception {
        assertThatThrownBy(() -> renderOnly(Map.of())).hasMessageContaining("set certificates.secret");
        assertThatThrownBy(() -> renderOnly(Map.of("insecure", "no"))).hasMessageContaining("insecure=true");

        assertThat(renderOnly(Map.of("certificates.secret", "keys")).toString()).doesNotContain("insecure");
        assertThat(render(Map.of("certificates.secret", "keys")).toString()).doesNotContain("insecure");
        assertThat(renderOnly(Map.of("insecure", true)).toString()).contains("insecure");
        assertThat(renderOnly(Map.of("settings.HOLDFAST_SECURITY", "insecure")).toString())
                .contains("insecure");
    }

    @Test
    void eachPodIsANodeThatTheOthersFind() throws Exception {
        JsonNode container = container(render(Map.of()));
        assertThat(container.at("/args/0").asString())
                .contains("export HOLDFAST_NODE_ID=$(( ${POD_NAME##*-} + 1 ))")
                .contains("export HOLDFAST_NODE_HOST=$POD_NAME.log-nodes.prod.svc");
        for (int pod = 0; pod < 3; pod++) {
            NodeConfig config = configOf(container, pod);
            assertThat(config.nodeId()).isEqualTo(pod + 1);
            assertThat(config.initialNodes()).hasSize(3).containsEntry(pod + 1, config.nodeAddress());
        }
    }

    @Test
    void shouldFormTheClusterWithAJobAndGiveThePodsNoSuchPermission() throws Exception {
        List<JsonNode> all = render(Map.of("certificates.secret", "keys"), VALUES);
        JsonNode job = only(all, "Job", "log-init").at("/spec/template");
        NodeConfig ofJob = configOf(job.at("/spec/containers/0"), 0);
        NodeConfig ofPod = configOf(container(all), 0);

        assertThat(ofPod.formAfter()).isNull();
        assertThat(ofJob.initialNodes()).isEqualTo(ofPod.initialNodes());
        assertThat(ofJob.security()).isEqualTo(ofPod.security());
        assertThat(job.at("/spec/volumes/0/secret/secretName").asString()).isEqualTo("keys");
        assertThat(job.at("/metadata/labels"))
                .isNotEqualTo(only(all, "Service", "log").at("/spec/selector"));
        assertThat(render(Map.of("init", false)))
                .noneMatch(one -> one.get("kind").asString().equals("Job"));
    }

    /** A node that comes later names the ones that the cluster began with, not itself. */
    @Test
    void morePodsThanTheClusterBeganWithJoin() throws Exception {
        List<JsonNode> all = render(Map.of("replicas", 5));
        assertThat(only(all, "StatefulSet", "log").at("/spec/replicas").asInt()).isEqualTo(5);
        NodeConfig fifth = configOf(container(all), 4);
        assertThat(fifth.nodeId()).isEqualTo(5);
        assertThat(fifth.initialNodes()).hasSize(3).doesNotContainKey(5);
    }

    @Test
    void onlyOneNodeIsTakenAwayAtATime() throws Exception {
        List<JsonNode> all = render(Map.of());
        JsonNode budget = only(all, "PodDisruptionBudget", "log");
        JsonNode labels = only(all, "StatefulSet", "log").at("/spec/template/metadata/labels");
        assertThat(budget.at("/spec/maxUnavailable").asInt()).isEqualTo(1);
        assertThat(budget.at("/spec/selector/matchLabels")).isEqualTo(labels);
        for (String service : List.of("log", "log-nodes")) {
            assertThat(only(all, "Service", service).at("/spec/selector")).isEqualTo(labels);
        }
        assertThat(only(all, "Service", "log-nodes")
                        .at("/spec/publishNotReadyAddresses")
                        .asBoolean())
                .as("nodes find each other before they are ready")
                .isTrue();
    }

    @Test
    void theServiceForClientsHasEachEnabledPort() throws Exception {
        Map<String, Object> values = new HashMap<>();
        List<String> ports = new ArrayList<>(List.of("7400", "7402"));
        for (Setting gateway : Setting.gatewayPorts()) {
            String port = Integer.toString(9000 + ports.size());
            values.put("settings." + gateway.environmentName(), port);
            ports.add(port);
        }
        assertThat(only(render(values), "Service", "log").findValuesAsString("port"))
                .containsExactlyInAnyOrderElementsOf(ports);

        values.replaceAll((setting, port) -> 0);
        assertThat(only(render(values), "Service", "log").findValuesAsString("port"))
                .containsExactly("7400", "7402");
    }

    @Test
    void nodesKeepOffEachOther() throws Exception {
        String affinity = "/spec/template/spec/affinity/podAntiAffinity";
        JsonNode required = only(render(Map.of("antiAffinity", "required")), "StatefulSet", "log")
                .at(affinity);
        assertThat(required.has("requiredDuringSchedulingIgnoredDuringExecution"))
                .isTrue();
        JsonNode preferred = only(render(Map.of("antiAffinity", "preferred")), "StatefulSet", "log")
                .at(affinity);
        assertThat(preferred.propertyNames().iterator().next())
                .isEqualTo("preferredDuringSchedulingIgnoredDuringExecution");
    }

    /** Health is asked where the node answers, and a node that is asked to end has time to hand over. */
    @Test
    void probesAndEndFitTheNode() throws Exception {
        List<JsonNode> all = render(Map.of());
        JsonNode container = container(all);
        NodeConfig config = configOf(container, 0);
        Map<String, Integer> ports = new HashMap<>();
        container
                .get("ports")
                .forEach(port -> ports.put(
                        port.get("name").asString(), port.get("containerPort").asInt()));
        assertThat(ports).containsEntry("http", config.httpPort()).containsEntry("api", config.apiPort());
        assertThat(container.at("/startupProbe/httpGet/path").asString()).isEqualTo("/health/live");
        assertThat(container.at("/livenessProbe/httpGet/path").asString()).isEqualTo("/health/live");
        assertThat(container.at("/readinessProbe/httpGet/path").asString()).isEqualTo("/health/ready");
        assertThat(only(all, "StatefulSet", "log")
                        .at("/spec/template/spec/terminationGracePeriodSeconds")
                        .asInt())
                .isGreaterThanOrEqualTo(30);
    }

    @Test
    void shouldKeepValuesAsTheyWereWritten() throws Exception {
        List<JsonNode> all = render(Map.of(), VALUES);

        assertThat(all.toString()).doesNotContain("e+0", "e+1", "<nil>");
        assertThat(container(all).get("image").asString()).endsWith(":20260301");
        assertThat(configOf(container(all), 0).values())
                .containsEntry(Setting.LIMITS_BATCH_SIZE, "4194304")
                .containsEntry(Setting.KAFKA_CREATE_TOPICS, "false");
    }

    @Test
    void shouldHaveEachVariableOnce() throws Exception {
        JsonNode container = container(render(
                Map.of(
                        "settings.HOLDFAST_SECURITY",
                        "insecure",
                        "settings.HOLDFAST_CLUSTER_INITIAL_NODES",
                        "9@old:7403"),
                VALUES));

        assertThat(container.get("env").findValuesAsString("name")).doesNotHaveDuplicates();
        assertThat(container.get("env").findValuesAsString("value")).contains("-Xmx512m -XX:MaxDirectMemorySize=1g");
        assertThat(configOf(container, 0).httpHosts()).contains("log.prod", "console.example.com", "log.example.com");
        assertThat(configOf(container, 0).initialNodes()).containsOnlyKeys(9);
    }

    @Test
    void shouldUseThePortsOfTheSettingsEverywhere() throws Exception {
        List<JsonNode> all = render(Map.of(), VALUES);

        assertThat(all.toString()).doesNotContain("7400", "7402", "7403");
        assertThat(only(all, "Service", "log").findValuesAsString("port")).containsExactly("9000", "8080", "9092");
    }

    @Test
    void shouldFormAClusterOfOnePod() throws Exception {
        assertThat(configOf(container(render(Map.of("replicas", 1))), 0).initialNodes())
                .containsOnlyKeys(1);
    }

    @Test
    void shouldSpreadNodesWithoutDemandingThreeMachines() throws Exception {
        JsonNode pod = only(render(Map.of()), "StatefulSet", "log").at("/spec/template/spec");

        assertThat(pod.findValue("requiredDuringSchedulingIgnoredDuringExecution"))
                .isNull();
        assertThat(pod.at("/topologySpreadConstraints/1").toString()).contains("hostname", "DoNotSchedule");
    }

    @Test
    void shouldRestrictEachPod() throws Exception {
        List<JsonNode> all = render(Map.of(), VALUES);
        for (JsonNode pod : List.of(
                only(all, "StatefulSet", "log").at("/spec/template/spec"),
                only(all, "Deployment", "log-mirror").at("/spec/template/spec"),
                only(all, "Job", "log-init").at("/spec/template/spec"),
                new YAMLMapper()
                        .readTree(CHART.resolveSibling("recover-pod.yaml").toFile())
                        .get("spec"))) {
            assertThat(pod.at("/securityContext/runAsNonRoot").asBoolean()).isTrue();
            assertThat(pod.at("/securityContext/seccompProfile/type").asString())
                    .isEqualTo("RuntimeDefault");
            JsonNode container = pod.at("/containers/0/securityContext");
            assertThat(container.path("allowPrivilegeEscalation").asBoolean(true))
                    .isFalse();
            assertThat(container.at("/capabilities/drop/0").asString()).isEqualTo("ALL");
        }
    }

    @ParameterizedTest
    @CsvSource({
        "settings.HOLDFAST_NODE_ID, 7, follows from the name",
        "settings.HOLDFAST_NODE_DATA_DIR, /tmp/data, not on the pod's volume",
        "settings.HOLDFAST_LISTEN_HTTP_PORT, 0, must be a port",
        "settings.node.rack, a, write a single value",
        "settings.data-dir, a, as a variable",
        "antiAffinity, hard, must be spread"
    })
    void shouldRefuseValuesThatCannotWork(String name, String value, String message) {
        assertThatThrownBy(() -> render(Map.of(name, value))).hasMessageContaining(message);
    }

    @Test
    void settingsAndStorageAreTheUsers() throws Exception {
        List<JsonNode> all = render(Map.of(
                "settings.HOLDFAST_RAFT_ELECTION_TIMEOUT_MIN", "3s",
                "settings.HOLDFAST_RAFT_ELECTION_TIMEOUT_MAX", "5s",
                "storage.className", "fast",
                "storage.size", "100Gi"));
        assertThat(StreamSupport.stream(container(all).get("env").spliterator(), false)
                        .filter(one -> one.get("name").asString().endsWith("TIMEOUT_MIN"))
                        .map(one -> one.get("value").asString()))
                .containsExactly("3s");
        JsonNode claim = only(all, "StatefulSet", "log").at("/spec/volumeClaimTemplates/0/spec");
        assertThat(claim.get("storageClassName").asString()).isEqualTo("fast");
        assertThat(claim.at("/resources/requests/storage").asString()).isEqualTo("100Gi");
    }
}

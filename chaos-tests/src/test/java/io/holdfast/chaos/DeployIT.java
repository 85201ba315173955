package io.holdfast.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.client.HoldfastClient;
import io.holdfast.client.MirroredTopic;
import io.holdfast.client.QueueGroupConfig;
import io.holdfast.node.config.ConfigSource;
import io.holdfast.node.config.NodeConfig;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.dataformat.yaml.YAMLMapper;

/** The files in deploy/ use only settings and metrics that the node has. */
class DeployIT {
    private static final Path DEPLOY = Path.of("..", "deploy");
    private static final Pattern SETTING = Pattern.compile("HOLDFAST_[A-Z_]+");
    private static final Pattern FIGURE = Pattern.compile("holdfast_[a-z0-9_]+");
    private static final Set<String> OF_THE_LAUNCHER = Set.of("HOLDFAST_JAVA_OPTS", "HOLDFAST_IMAGE");

    @Test
    void composeStartsThreeNodesThatFindEachOther() throws Exception {
        JsonNode services = new YAMLMapper()
                .readTree(DEPLOY.resolve("compose.yaml").toFile())
                .get("services");
        String initial = "";
        for (int id = 1; id <= 3; id++) {
            Map<String, String> environment = new HashMap<>();
            services.get("node-" + id).get("environment").properties().forEach(entry -> {
                JsonNode value = entry.getValue();
                if (entry.getKey().equals("<<")) {
                    value.properties()
                            .forEach(merged -> environment.put(
                                    merged.getKey(), merged.getValue().asString()));
                } else {
                    environment.put(entry.getKey(), value.asString());
                }
            });
            cluster(environment);
            NodeConfig config = ConfigSource.load(null, environment, List.of());
            assertThat(config.nodeId()).isEqualTo(id);
            assertThat(config.initialNodes())
                    .containsEntry(id, config.nodeAddress())
                    .hasSize(3);
            initial = initial.isEmpty() ? config.initialNodes().toString() : initial;
            assertThat(config.initialNodes().toString()).isEqualTo(initial);
        }
    }

    @Test
    void composeForTheHostAdvertisesThePortsThatItMaps() throws Exception {
        assertMaps(
                "compose.host.yaml",
                config -> List.of(
                        config.advertised().api() + ":" + config.apiPort(),
                        config.advertised().kafka() + ":" + config.gatewayPort("kafka")));
        assertMaps(
                "compose.nats.yaml",
                config -> List.of(config.advertised().gateways().get("nats") + ":" + config.gatewayPort("nats")));
        Iterator<Integer> amqp = List.of(5672, 5682, 5692).iterator();
        assertMaps(
                "compose.amqp.yaml", config -> List.of("127.0.0.1:" + amqp.next() + ":" + config.gatewayPort("amqp")));
        Iterator<Integer> stomp = List.of(61613, 61623, 61633).iterator();
        assertMaps(
                "compose.stomp.yaml",
                config -> List.of("127.0.0.1:" + stomp.next() + ":" + config.gatewayPort("stomp")));
        Iterator<Integer> mqtt = List.of(1883, 1893, 1903).iterator();
        assertMaps(
                "compose.mqtt.yaml", config -> List.of("127.0.0.1:" + mqtt.next() + ":" + config.gatewayPort("mqtt")));
    }

    private static void assertMaps(String file, Function<NodeConfig, List<String>> ports) throws Exception {
        for (JsonNode service :
                new YAMLMapper().readTree(DEPLOY.resolve(file).toFile()).get("services")) {
            Map<String, String> environment = new HashMap<>();
            service.get("environment")
                    .properties()
                    .forEach(one -> environment.put(one.getKey(), one.getValue().asString()));
            NodeConfig config = ConfigSource.load(null, environment, List.of());

            assertThat(service.get("ports"))
                    .extracting(JsonNode::asString)
                    .containsExactlyElementsOf(ports.apply(config));
        }
    }

    /** Adds the settings that all nodes have. This reader does not resolve anchors. */
    private static void cluster(Map<String, String> environment) throws Exception {
        new YAMLMapper()
                .readTree(DEPLOY.resolve("compose.yaml").toFile())
                .get("x-cluster")
                .properties()
                .forEach(setting -> environment.putIfAbsent(
                        setting.getKey(), setting.getValue().asString()));
    }

    @Test
    void imageAndChartNameSettingsThatThereAre() throws Exception {
        Set<String> known = ConfigSource.environmentNames();
        for (String file : List.of(
                "docker/Dockerfile",
                "compose.yaml",
                "helm/holdfast/templates/statefulset.yaml",
                "helm/holdfast/templates/_settings.tpl")) {
            Matcher names = SETTING.matcher(Files.readString(DEPLOY.resolve(file)));
            while (names.find()) {
                if (!OF_THE_LAUNCHER.contains(names.group()) && !names.group().endsWith("_")) {
                    assertThat(known).as("%s in %s", names.group(), file).contains(names.group());
                }
            }
        }
    }

    @Test
    void alertsAndDashboardAskForFiguresThatThereAre() throws Exception {
        Set<String> asked = new TreeSet<>();
        List<String> expressions = new ArrayList<>();
        JsonNode dashboard = new ObjectMapper()
                .readTree(DEPLOY.resolve("monitoring/dashboard.json").toFile());
        dashboard
                .get("panels")
                .forEach(panel -> panel.get("targets")
                        .forEach(target -> expressions.add(target.get("expr").asString())));
        JsonNode alerts = new YAMLMapper()
                .readTree(DEPLOY.resolve("monitoring/alerts.yaml").toFile());
        alerts.get("groups")
                .get(0)
                .get("rules")
                .forEach(rule -> expressions.add(rule.get("expr").asString()));
        for (String expression : expressions) {
            Matcher names = FIGURE.matcher(expression);
            while (names.find()) {
                asked.add(names.group());
            }
        }
        asked.remove("holdfast_refusals_"); // a pattern
        asked.remove("holdfast_certificate_expiry_seconds"); // only with certificates: see SecuredClusterIT
        try (EmbeddedCluster cluster = EmbeddedCluster.startWith(
                        1,
                        List.of(
                                RunningCluster.AMQP,
                                RunningCluster.MQTT,
                                RunningCluster.STOMP,
                                RunningCluster.OPENWIRE,
                                RunningCluster.NSQ,
                                RunningCluster.ROCKETMQ,
                                RunningCluster.PULSAR));
                HoldfastClient client = cluster.connect()) {
            client.topics().create("mirror", 1, 1);
            MirroredTopic source = client.mirrors().describe("mirror");
            client.topics().delete("mirror");
            client.mirrors().follow(source, 0, 1);
            client.topics().create("watched", 1, 1);
            client.queueGroups()
                    .create("watched", "group", QueueGroupConfig.builder().build());
            TestCluster.await(
                    "figures about a group",
                    Duration.ofSeconds(60),
                    () -> cluster.metrics(1).contains("holdfast_group_lag_records{"));
            Set<String> there = cluster.metrics(1)
                    .lines()
                    .filter(line -> !line.startsWith("#"))
                    .map(line -> line.split("[{ ]", 2)[0])
                    .collect(Collectors.toSet());
            assertThat(asked).hasSizeGreaterThan(15);
            assertThat(there).containsAll(asked);
            assertThat(there)
                    .filteredOn(
                            name -> name.matches(
                                    "holdfast_(?!queue_lease|refusals).*(lost|dropped|missed|skipped|not_stored|refused).*_total"))
                    .isNotEmpty()
                    .allMatch(alerts.toString()::contains, "have an alert");
            cluster.passed();
        }
    }
}

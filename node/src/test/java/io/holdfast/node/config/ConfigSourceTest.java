package io.holdfast.node.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.internal.v1.PartitionEngine;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.dataformat.yaml.YAMLMapper;

class ConfigSourceTest {
    @TempDir
    Path folder;

    @Test
    void shouldTakeOnlyTheEngineFromTheEnvironmentForDevelopment() {
        Map<String, String> environment = Map.of(
                "HOLDFAST_PARTITIONS_ENGINE", "shared", "HOLDFAST_NODE_HOST", "10.0.0.1", "HOLDFAST_NONSENSE", "1");

        NodeConfig config = ConfigSource.loadForDevelopment(environment, List.of());

        assertThat(config.partitionEngine()).isEqualTo(PartitionEngine.PARTITION_ENGINE_SHARED);
        assertThat(config.host()).isEqualTo("127.0.0.1");
    }

    @Test
    void shouldTakeAPermissionToFormAClusterOnlyFromAFlag() throws Exception {
        assertThat(ConfigSource.load(null, Map.of(), List.of()).formAfter()).isNull();
        assertThat(ConfigSource.load(null, Map.of(), List.of(ConfigSource.NEW_CLUSTER))
                        .formAfter())
                .isZero();

        Path file = write("cluster.form-after: 10s");
        assertThatThrownBy(() -> ConfigSource.load(file, Map.of(), List.of()))
                .hasMessageContaining("remove cluster.form-after from " + file);
        assertThatThrownBy(() -> ConfigSource.load(null, Map.of("HOLDFAST_CLUSTER_FORM_AFTER", "0s"), List.of()))
                .hasMessageContaining("remove HOLDFAST_CLUSTER_FORM_AFTER from the environment");
    }

    @Test
    void shouldHaveEverySettingInTheAnnotatedFileWithItsDefault() throws Exception {
        Map<String, String> documented = new TreeMap<>();
        flatten("", new YAMLMapper().readTree(Path.of("../deploy/holdfast.yaml").toFile()), documented);
        Map<String, String> defaults = new TreeMap<>();
        for (Setting setting : Setting.values()) {
            defaults.put(setting.key(), setting.defaultValue());
        }
        defaults.remove(Setting.SECURITY.key()); // takes the place of the section
        assertThat(documented).isEqualTo(defaults);
    }

    @Test
    void shouldAcceptTheFileThatTheManualShowsForANewNode() throws Exception {
        List<String> files = Pattern.compile("(?m)^ +node:\\n(?: +\\S.*\\n)+")
                .matcher(Files.readString(Path.of("../docs/operate/cluster.md")))
                .results()
                .map(found -> found.group().stripTrailing().stripIndent())
                .toList();
        assertThat(files).hasSize(1);
        assertThat(ConfigSource.load(write(files.get(0)), Map.of(), List.of("security=insecure"))
                        .nodeId())
                .isEqualTo(4);
    }

    @Test
    void shouldLetFlagsWinOverEnvironmentOverFileOverDefaults() throws Exception {
        Path file = write("node:\n  id: 7\n  rack: from-file\nlimits:\n  batch-size: 4MiB\n");
        Map<String, String> environment =
                Map.of("HOLDFAST_NODE_RACK", "from-environment", "HOLDFAST_NODE_HOST", "h", "PATH", "/bin");

        NodeConfig config = ConfigSource.load(file, environment, List.of("node.host=from-flag", "security=insecure"));

        assertThat(config.nodeId()).isEqualTo(7);
        assertThat(config.rack()).isEqualTo("from-environment");
        assertThat(config.host()).isEqualTo("from-flag");
        assertThat(config.limits().batchBytesMax()).isEqualTo(4 << 20);
        assertThat(config.raft().electionTimeoutMin()).isEqualTo(Duration.ofMillis(1500));
    }

    /** Without certificates, each client that reaches a node may do everything. */
    @Test
    void shouldListenBeyondThisMachineOnlyIfToldHow() throws Exception {
        for (String host : List.of("127.0.0.1", "127.9.9.9", "localhost", "::1")) {
            assertThat(ConfigSource.load(null, Map.of(), List.of("node.host=" + host))
                            .security()
                            .isEnforced())
                    .isFalse();
        }
        for (String host : List.of("0.0.0.0", "10.0.0.1", "node-1.example", "::")) {
            assertThatThrownBy(() -> ConfigSource.load(null, Map.of(), List.of("listen.host=" + host)))
                    .isInstanceOf(ConfigException.class)
                    .hasMessageContaining("security.certificates")
                    .hasMessageContaining("security: insecure");
        }
        assertThat(ConfigSource.load(write("security: insecure"), Map.of(), List.of("listen.host=0.0.0.0"))
                        .security()
                        .isEnforced())
                .isFalse();
        Path secured = write("security:\n  certificates: certs\nlisten:\n  host: 0.0.0.0\n");
        assertThat(ConfigSource.load(secured, Map.of(), List.of()).security().isEnforced())
                .isTrue();
        assertThat(ConfigSource.load(secured, Map.of(), List.of("security.plaintext=accept"))
                        .security()
                        .isEnforced())
                .isFalse();
        for (String wrong : List.of("security=insecure", "security.plaintext=maybe", "security=yes")) {
            assertThatThrownBy(() -> ConfigSource.load(secured, Map.of(), List.of(wrong)))
                    .isInstanceOf(ConfigException.class);
        }
    }

    @Test
    void shouldRefuseWhatItDoesNotKnow() throws Exception {
        Path file = write("node:\n  datadir: x\n");
        assertThatThrownBy(() -> ConfigSource.load(file, Map.of(), List.of()))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining("node.datadir")
                .hasMessageContaining("did you mean 'node.data-dir'?");
        assertThatThrownBy(() -> ConfigSource.load(null, Map.of("HOLDFAST_NODE_IDD", "1"), List.of()))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining("HOLDFAST_NODE_IDD");
        assertThatThrownBy(() -> ConfigSource.load(null, Map.of(), List.of("nonsense")))
                .isInstanceOf(ConfigException.class);
    }

    @Test
    void shouldStartBesideVariablesOfOurCommandsAndOfServiceLinks() {
        Map<String, String> environment = new TreeMap<>(Map.of("HOLDFAST_NODE_ID", "3"));
        for (String name : List.of("HOLDFAST", "HOLDFAST_NODES", "HOLDFAST_KAFKA", "HOLDFAST_NODE_1")) {
            environment.put(name + "_SERVICE_HOST", "10.0.0.11");
            environment.put(name + "_SERVICE_PORT", "7400");
            environment.put(name + "_SERVICE_PORT_API", "7400");
            environment.put(name + "_PORT", "tcp://10.0.0.11:7400");
            environment.put(name + "_PORT_7400_TCP", "tcp://10.0.0.11:7400");
            environment.put(name + "_PORT_7400_TCP_ADDR", "10.0.0.11");
            environment.put(name + "_NAME", "/shop/holdfast");
            environment.put(name + "_ENV_HOLDFAST_NODE_ID", "9");
        }
        environment.put("HOLDFAST_BIN", "/opt/holdfast/holdfast");
        environment.putAll(Map.of("HOLDFAST_CLIENT_LOG", "OFF", "HOLDFAST_IMAGE", "holdfast/node:local"));

        assertThat(ConfigSource.load(null, environment, List.of()).nodeId()).isEqualTo(3);
        for (String misspelt : List.of("HOLDFAST_KAFKA_PORT", "HOLDFAST_PORT", "HOLDFAST_NODE_NAME")) {
            assertThatThrownBy(() -> ConfigSource.load(null, Map.of(misspelt, "9092"), List.of()))
                    .hasMessageContaining("unknown setting " + misspelt);
        }
    }

    @Test
    void shouldAdvertiseOtherAddressesToClientsOnly() {
        NodeConfig config = ConfigSource.load(
                null,
                Map.of("HOLDFAST_ADVERTISE_API", "Log.example", "HOLDFAST_ADVERTISE_KAFKA", "[::1]:19092"),
                List.of("listen.kafka-port=9092"));

        assertThat(config.advertised().api()).isEqualTo("Log.example:7400");
        assertThat(config.advertised().kafka()).isEqualTo("[::1]:19092");
        assertThat(config.advertised().hosts()).contains("log.example");
        assertThat(config.nodeAddress()).isEqualTo("127.0.0.1:7403");
        assertThat(load("listen.kafka-port=9092").advertised().kafka()).isEqualTo("127.0.0.1:9092");
        assertThat(load("node.id=1").advertised().kafka()).isEmpty();
    }

    @Test
    void shouldRefuseToAdvertiseWhatNoClientCanUse() {
        for (String wrong :
                List.of("0.0.0.0", "[::]:1", "a:0", "a:70000", ":7400", "a:1,b:2", "a b", "PLAINTEXT://a:1")) {
            assertThatThrownBy(() -> load("advertise.api=" + wrong), wrong)
                    .isInstanceOf(ConfigException.class)
                    .hasMessageContaining("advertise.api");
        }
        assertThatThrownBy(() -> load("advertise.kafka=a:9092")).hasMessageContaining("set listen.kafka-port");
    }

    @Test
    void shouldRunMoreLoopsWithMoreProcessors() throws Exception {
        assertThat(NodeConfig.partitionLoops(0, 2)).isEqualTo(1);
        assertThat(NodeConfig.partitionLoops(0, 8)).isEqualTo(2);
        assertThat(NodeConfig.partitionLoops(0, 64)).isEqualTo(4);
        assertThat(load("partitions.loops=6").partitionLoops()).isEqualTo(6);
        assertThatThrownBy(() -> load("partitions.loops=17")).hasMessageContaining("partitions.loops");
    }

    @Test
    void shouldLimitConsumerGroupsByTheHeapUnlessConfigured() {
        assertThat(NodeConfig.groupsPerShard(0, 64L << 20)).isEqualTo(5_000);
        assertThat(NodeConfig.groupsPerShard(0, 512L << 20)).isEqualTo(16_384);
        assertThat(NodeConfig.groupsPerShard(0, Long.MAX_VALUE)).isEqualTo(25_000);
        assertThat(load("groups.per-shard=100000").groupsPerShard()).isEqualTo(100_000);
    }

    @Test
    void shouldSayWhichSettingIsWrongAndWhatWouldBeRight() {
        assertThatThrownBy(() -> load("raft.election-timeout-min=fast"))
                .hasMessageContaining("raft.election-timeout-min")
                .hasMessageContaining("200ms");
        assertThatThrownBy(() -> load("limits.batch-size=2 elephants")).hasMessageContaining("limits.batch-size");
        assertThatThrownBy(() -> load("node.id=0"))
                .hasMessageContaining("node.id: '0' is not a whole number from 1 to");
        assertThatThrownBy(() -> load("partitions.engine=Raft")).hasMessageContaining("ratis, shared");
        assertThatThrownBy(() -> load("listen.api-port=x")).hasMessageContaining("'x' is not a whole number");
        assertThatThrownBy(() -> load("cluster.initial-nodes=1@a:1,1@b:2")).hasMessageContaining("id@host:port");
        assertThatThrownBy(() -> load("limits.record-size=2MiB"))
                .hasMessageContaining("limits.record-size must be below");
    }

    @Test
    void shouldReadAFileAsWrittenHoweverItWasSaved() throws Exception {
        String yaml = """
                ---
                node:
                  id: 010
                  rack: &name no
                  data-dir: *name

                limits:
                  # batch-size: 4MiB
                security:
                  tokens:
                    # keys: keys.json
                ---
                kafka: {create-topics: Yes, partitions: 1_000}
                partitions.engine: Shared
                ---
                """;
        for (String encoding : List.of("UTF-8", "UTF-16LE", "UTF-16BE")) {
            Path file = Files.write(
                    folder.resolve("saved.yaml"), ("\uFEFF" + yaml.replace("\n", "\r\n")).getBytes(encoding));

            NodeConfig config = ConfigSource.load(file, Map.of(), List.of());

            assertThat(config.nodeId()).isEqualTo(10);
            assertThat(config.rack()).isEqualTo("no");
            assertThat(config.values()).containsEntry(Setting.NODE_DATA_DIR, "no");
            assertThat(config.kafkaCreatesTopics()).isTrue();
            assertThat(config.kafkaPartitions()).isEqualTo(1000);
            assertThat(config.partitionEngine()).isEqualTo(PartitionEngine.PARTITION_ENGINE_SHARED);
        }
    }

    @Test
    void shouldRefuseAFileThatItWouldReadOnlyInPart() {
        Map.of(
                        "node:\n  id: 2\nnode:\n  rack: a\n", "line 3: 'node' is already in line 1",
                        "node.id: 2\nnode: {id: 3}", "node.id is set twice",
                        "node.id: 2\n---\nnode.id: 3", "node.id is set twice",
                        "node:\n  id:2", "node is a section",
                        "nod:\n", "unknown setting 'nod'",
                        "node:\n  data-dir:\n", "node.data-dir is empty",
                        "listen.http-hosts: [a: 1]", "single value",
                        "kafka.create-topics: ture", "neither true nor false")
                .forEach((yaml, cause) -> assertThatThrownBy(() -> ConfigSource.load(write(yaml), Map.of(), List.of()))
                        .isInstanceOf(ConfigException.class)
                        .hasMessageContaining(cause));
    }

    @ParameterizedTest
    @CsvSource({
        "raft.journal, HOLDFAST_RAFT_JOURNAL, in the journal",
        "legacy.cut-delays, HOLDFAST_LEGACY_CUT_DELAYS, 365 days",
        "legacy.evict-persistent, HOLDFAST_LEGACY_EVICT_PERSISTENT, slow subscriber",
        "legacy.oversized-placeholders, HOLDFAST_LEGACY_OVERSIZED_PLACEHOLDERS, too large",
        "legacy.rocketmq-lookups-create, HOLDFAST_LEGACY_ROCKETMQ_LOOKUPS_CREATE, first send"
    })
    void shouldSayWhereToRemoveADeletedSetting(String key, String variable, String behaviour) throws Exception {
        Path file = write(key.replace(".", ":\n  ") + ": false");

        assertThatThrownBy(() -> ConfigSource.load(file, Map.of(), List.of()))
                .isInstanceOf(ConfigException.class)
                .hasMessageStartingWith("remove " + key + " from " + file)
                .hasMessageContainingAll(behaviour, "neither raft.journal nor the section legacy");
        assertThatThrownBy(() -> ConfigSource.load(null, Map.of(variable, "true"), List.of()))
                .hasMessageContainingAll("remove " + variable + " from the environment", behaviour);
        assertThatThrownBy(() -> load(key + "=true"))
                .hasMessageContainingAll("remove " + key + " from --set", behaviour);
    }

    @Test
    void shouldSayToRemoveTheEmptySectionOfDeletedSettings() {
        assertThatThrownBy(() -> ConfigSource.load(write("legacy:\n  # cut-delays: true"), Map.of(), List.of()))
                .hasMessageStartingWith("remove legacy from ");
    }

    private static NodeConfig load(String flag) {
        return ConfigSource.load(null, Map.of(), List.of(flag));
    }

    private Path write(String yaml) throws Exception {
        return Files.writeString(folder.resolve("holdfast.yaml"), yaml);
    }

    private static void flatten(String path, JsonNode node, Map<String, String> to) {
        if (node.isObject()) {
            node.properties()
                    .forEach(e -> flatten(path.isEmpty() ? e.getKey() : path + "." + e.getKey(), e.getValue(), to));
        } else {
            to.put(path, node.asString());
        }
    }
}

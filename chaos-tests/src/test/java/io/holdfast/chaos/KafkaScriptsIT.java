package io.holdfast.chaos;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Clients for Python and Node.js that share no code with Kafka or librdkafka. The scripts are in {@code compat/kafka/clients}. Clients that
 * are not installed are left out.
 */
class KafkaScriptsIT extends KafkaCluster {
    @TempDir
    Path folder;

    @BeforeAll
    static void start() throws IOException {
        shareForKafka(3, List.of());
    }

    @ParameterizedTest
    @ValueSource(strings = {"kafkajs.js", "platformatic.mjs"})
    void shouldServeNodeJs(String script) throws Exception {
        new KafkaScripts(cluster, folder).runNodeJs(script);
    }

    @Test
    void shouldServePython() throws Exception {
        new KafkaScripts(cluster, folder).runPython("kafka_python.py");
    }
}

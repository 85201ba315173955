package io.holdfast.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.node.Node;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** If a command of the training fails, the archive lacks classes, but everything still works. So a test must check it. */
class ClassTrainingTest {
    @Test
    void shouldRunCommandsThatWork(@TempDir Path directory) throws Exception {
        String host = OneNode.newHost();
        try (Node node = OneNode.start(
                directory, host, "listen.kafka-port=7404", "listen.amqp-port=7405", "listen.mqtt-port=7406")) {
            for (String command : ClassTraining.COMMANDS) {
                CommandRun run =
                        CommandRun.withInput("hello\n".getBytes(UTF_8), (command + " -a " + host + ":7400").split(" "));
                assertThat(run.code()).as(command + ": " + run.err()).isZero();
            }

            ProtocolTraining.main(host, "7404", "7405", "7406");

            String consume = "consume " + ProtocolTraining.TOPIC + " -n 4 -a " + host + ":7400";
            assertThat(CommandRun.withInput(new byte[0], consume.split(" ")).out())
                    .asString(UTF_8)
                    .contains("training");
        }
    }
}

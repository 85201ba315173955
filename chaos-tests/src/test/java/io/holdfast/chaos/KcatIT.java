package io.holdfast.chaos;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.holdfast.client.HoldfastClient;
import io.holdfast.testing.HoldfastExtension;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** kcat, and with it librdkafka, which most clients that are not written in Java build on. Left out where kcat is not installed. */
class KcatIT {
    @RegisterExtension
    static final HoldfastExtension HOLDFAST = new HoldfastExtension();

    private static String kcat(String input, String... arguments) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of("kcat", "-b", HOLDFAST.kafkaAddress()));
        command.addAll(List.of(arguments));
        Process process;
        try {
            process = new ProcessBuilder(command)
                    .redirectError(ProcessBuilder.Redirect.DISCARD)
                    .start();
        } catch (IOException e) {
            assumeTrue(false, "needs kcat: apt-get install kcat");
            throw e;
        }
        process.getOutputStream().write(input.getBytes(UTF_8));
        process.getOutputStream().close();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        assertThat(process.waitFor(TestCluster.PATIENCE.toSeconds(), TimeUnit.SECONDS))
                .isTrue();
        return output;
    }

    @Test
    void shouldWriteAndRead(HoldfastClient client) throws Exception {
        assertThat(kcat("", "-L")).contains("1 brokers");
        kcat("one\ntwo\nthree\n", "-t", "notes", "-P", "-z", "lz4");
        assertThat(kcat("", "-t", "notes", "-C", "-e")).isEqualTo("one\ntwo\nthree\n");
        assertThat(kcat("", "-t", "notes", "-C", "-e", "-o", "-1")).isEqualTo("three\n");
        assertThat(client.topics().get("notes").config().partitions()).isEqualTo(1);
    }
}

package io.holdfast.cli.schema;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.cli.TricklingServer;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ForeignRegistryTest {
    @ParameterizedTest
    @CsvSource({"1, 5, no complete response within 5000 ms", "1048576, 120, the response has more than 33554432 bytes"})
    void shouldGiveUpOnAnEndlessBody(int bytesPerStep, int seconds, String reason, @TempDir Path folder)
            throws Exception {
        try (TricklingServer server = new TricklingServer(folder, 200, bytesPerStep);
                ForeignRegistry registry = new ForeignRegistry(
                        "https://localhost:" + server.port(), null, server.tls(), Duration.ofSeconds(seconds))) {
            assertThatThrownBy(registry::subjects).hasMessageEndingWith(reason);
            server.awaitDropped();
        }
    }
}

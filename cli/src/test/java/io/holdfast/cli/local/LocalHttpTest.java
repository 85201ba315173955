package io.holdfast.cli.local;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.cli.TricklingServer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LocalHttpTest {
    @Test
    void shouldGiveUpOnAReasonThatTrickles(@TempDir Path folder) throws Exception {
        try (TricklingServer server = new TricklingServer(folder, 503, 1)) {
            assertThat(CompletableFuture.supplyAsync(() -> LocalHttp.whyNotReady("127.0.0.1", server.port())))
                    .succeedsWithin(Duration.ofMinutes(1))
                    .isEqualTo("it does not answer");
            server.awaitDropped();
        }
    }
}

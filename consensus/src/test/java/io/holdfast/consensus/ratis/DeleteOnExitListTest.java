package io.holdfast.consensus.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DeleteOnExitListTest {
    @Test
    void shouldKeepNoPathOfAReplica(@TempDir Path folder) throws Exception {
        new RaftTrio(folder, Duration.ofSeconds(2)).close();

        Class<?> hook = Class.forName("java.io.DeleteOnExitHook");
        assertThat(Reflection.get(Reflection.field(hook, "files"), hook).toString())
                .doesNotContain(folder.getFileName().toString());
    }
}

package io.holdfast.consensus.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Field;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DeleteOnExitListTest {
    @Test
    void shouldKeepNoPathOfAReplica(@TempDir Path folder) throws Exception {
        new RaftTrio(folder, Duration.ofSeconds(2)).close();

        Field paths = Class.forName("java.io.DeleteOnExitHook").getDeclaredField("files");
        paths.setAccessible(true);
        assertThat(paths.get(null).toString())
                .doesNotContain(folder.getFileName().toString());
    }
}

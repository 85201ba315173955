package io.holdfast.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.consensus.metadata.FeatureLevel;
import io.holdfast.node.config.ConfigException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DataFormatTest {
    @TempDir
    private Path data;

    @Test
    void shouldOpenADirectoryAgain() throws IOException {
        DataFormat.check(data);
        Files.createDirectory(data.resolve("state"));

        assertThatCode(() -> DataFormat.check(data)).doesNotThrowAnyException();
    }

    @Test
    void shouldKeepTheNameThatTheReleasedVersionOpensOnlyAtLevel1() throws IOException {
        DataFormat format = DataFormat.check(data);
        format.raiseTo(0);
        format.raiseTo(1);
        assertThat(data.toFile().list()).containsExactly("format-2");

        format.raiseTo(2);
        assertThat(data.toFile().list()).containsExactly("format-2-level-2");

        Files.createDirectory(data.resolve("state"));
        DataFormat.check(data).raiseTo(1); // as when the node reads its metadata from the beginning
        assertThat(data.toFile().list()).containsExactlyInAnyOrder("format-2-level-2", "state");
    }

    @Test
    void shouldRefuseFilesOfAHigherFeatureLevel() throws IOException {
        DataFormat.check(data).raiseTo(FeatureLevel.KNOWN + 1);

        assertThatThrownBy(() -> DataFormat.check(data))
                .isInstanceOf(ConfigException.class)
                .hasMessageContainingAll("install a newer version", "feature level " + (FeatureLevel.KNOWN + 1));
    }

    @Test
    void shouldRefuseFilesOfAnotherFormat() throws IOException {
        Files.createDirectory(data.resolve("state"));
        Files.createFile(data.resolve("format-1"));

        assertThatThrownBy(() -> DataFormat.check(data))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining("holdfast backup");
    }
}

package io.holdfast.consensus.ratis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RatisVersionTest {
    @Test
    void shouldFindAllMembersInTheVersionOfTheBuild() {
        assertThatCode(RatisMember::resolveAll).doesNotThrowAnyException();
    }

    @ParameterizedTest
    @ValueSource(strings = {"ratis-common", "ratis-proto", "ratis-server", "ratis-server-api"})
    void shouldRefuseAnotherVersion(String artifact, @TempDir Path folder) throws IOException {
        String descriptor = "META-INF/maven/org.apache.ratis/" + artifact + "/pom.properties";
        assertThat(getClass().getClassLoader().getResource(descriptor))
                .as("in the real jar")
                .isNotNull();
        Files.createDirectories(folder.resolve(descriptor).getParent());
        Files.writeString(folder.resolve(descriptor), "version=3.2.1");

        try (URLClassLoader classes =
                new URLClassLoader(new URL[] {folder.toUri().toURL()}, null)) {
            assertThatThrownBy(() -> RatisVersion.check(classes))
                    .hasMessageContainingAll("use Apache Ratis " + RatisVersion.SUPPORTED, artifact + " 3.2.1");
        }
    }
}

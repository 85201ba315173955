package io.holdfast.cli.local;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class JvmOptionsTest {
    /** A JVM that uses the launcher's archive cannot write another one: it does not even start. */
    @Test
    void shouldUseOneArchiveOfClasses() {
        System.setProperty("holdfast.class-archive", "classes.jsa");
        try {
            assertThat(JvmOptions.forNode(List.of("-Xmx1g"))).contains("-XX:SharedArchiveFile=classes.jsa", "-Xmx1g");
            assertThat(JvmOptions.forNode(List.of("-XX:ArchiveClassesAtExit=other.jsa")))
                    .doesNotContain("-XX:SharedArchiveFile=classes.jsa")
                    .contains("-XX:ArchiveClassesAtExit=other.jsa");
        } finally {
            System.clearProperty("holdfast.class-archive");
        }
    }
}

package io.holdfast.chaos.upgrade;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.io.Resources;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Scripts for the released version keep working. deploy/record-release.sh writes the lists; additions need no change of them. */
class ReleasedInterfacesTest {
    @Test
    void shouldKeepCommandsAndFlags() throws IOException {
        List<String> released = released("commands.txt");
        Set<String> now = Interfaces.commands();

        assertKept(
                released.stream()
                        .filter(line -> !line.contains(Interfaces.REQUIRES))
                        .toList(),
                now);
        assertThat(now.stream()
                        .filter(line -> line.contains(Interfaces.REQUIRES) && !released.contains(line))
                        .filter(line -> released.contains(line.substring(0, line.indexOf(Interfaces.REQUIRES)))))
                .as("flags that released commands did not require: make them optional")
                .isEmpty();
    }

    @Test
    void shouldKeepSettings() throws IOException {
        assertKept(released("settings.txt"), Interfaces.settings());
    }

    @Test
    void shouldKeepHttpRoutes() throws Exception {
        assertKept(released("routes.txt"), Interfaces.routes());
    }

    static List<String> released(String list) throws IOException {
        return Resources.readLines(Resources.getResource("released/" + list), UTF_8);
    }

    static void assertKept(List<String> released, Set<String> now) {
        assertThat(released).isNotEmpty();
        assertThat(released.stream().filter(line -> !now.contains(line)))
                .as("released, and now removed or changed: keep them, and add what is new beside them")
                .isEmpty();
    }
}

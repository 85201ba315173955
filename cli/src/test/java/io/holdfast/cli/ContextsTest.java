package io.holdfast.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.cli.Contexts.Context;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ContextsTest {
    private static final Context PLAIN = new Context("127.0.0.1:7400", "", "");
    private static final Context SECURED = new Context("node-1.example:7400,[::1]:7400", "/etc/certs = ä", "anna");

    @Test
    void shouldReadAFileThatWasEditedOnWindows(@TempDir Path folder) throws IOException {
        String text = "\uFEFFcurrent=local \r\n\r\nlocal.address = 127.0.0.1:7400\r\n";
        for (String encoding : List.of("UTF-8", "UTF-16LE")) {
            Contexts contexts = Contexts.load(Files.write(folder.resolve("contexts"), text.getBytes(encoding)));

            assertThat(contexts.current()).isEqualTo("local");
            assertThat(contexts.get("local")).isEqualTo(PLAIN);
        }
    }

    @Test
    void shouldRememberContexts(@TempDir Path folder) throws IOException {
        Path file = folder.resolve("new").resolve("contexts.properties");
        Contexts contexts = Contexts.load(file);
        assertThat(contexts.current()).isNull();
        contexts.put("local", PLAIN);
        contexts.put("production", SECURED);
        contexts.save();

        Contexts again = Contexts.load(file);
        assertThat(again.current()).isEqualTo("local");
        assertThat(again.all()).containsEntry("local", PLAIN).containsEntry("production", SECURED);
        again.use("production");
        again.remove("local");
        again.save();

        Contexts last = Contexts.load(file);
        assertThat(last.current()).isEqualTo("production");
        assertThat(last.all()).containsOnlyKeys("production");
        last.remove("production");
        assertThat(last.current()).isNull();
        assertThatThrownBy(() -> last.use("production")).hasMessageContaining("there is no context 'production'");
    }
}

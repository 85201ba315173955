package io.holdfast.cli.consumer;

import static java.nio.charset.StandardCharsets.UTF_16LE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.client.Position;
import io.holdfast.client.SeekTarget;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SeekFileTest {
    @TempDir
    Path folder;

    @Test
    void shouldReadAFileFromWindows() throws IOException {
        assertThat(read("\uFEFFt 0 5\r\n\r\n# more\r\nt\t1\t7 \r\n"))
                .containsExactly(
                        new SeekTarget("t", 0, Position.offset(5), ""), new SeekTarget("t", 1, Position.offset(7), ""));
    }

    @Test
    void shouldNameTheLineThatIsWrong() {
        for (String wrong : List.of("t,1,7", "t 4294967295 7", "t 1 18446744073709551615", "t 1 1.000", "t 0 6")) {
            assertThatThrownBy(() -> read("t 0 5\n" + wrong)).hasMessageStartingWith("line 2 of ");
        }
    }

    private List<SeekTarget> read(String text) throws IOException {
        return SeekFile.read(Files.writeString(folder.resolve("offsets"), text, UTF_16LE));
    }
}

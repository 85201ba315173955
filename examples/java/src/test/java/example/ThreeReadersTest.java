package example;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.holdfast.testing.HoldfastExtension;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

@Timeout(180)
class ThreeReadersTest {
    @RegisterExtension
    static final HoldfastExtension HOLDFAST = new HoldfastExtension();

    @Test
    void shouldPrintAllMessagesInEachReader() throws InterruptedException {
        ByteArrayOutputStream printed = new ByteArrayOutputStream();
        PrintStream out = System.out;
        System.setOut(new PrintStream(printed, true, UTF_8));
        try {
            ThreeReaders.main(new String[] {HOLDFAST.address()});
        } finally {
            System.setOut(out);
        }

        for (String reader : List.of("log: ", "queue: ", "subscriber: ")) {
            assertEquals(
                    IntStream.rangeClosed(1, 5).mapToObj(i -> reader + i).toList(),
                    printed.toString(UTF_8)
                            .lines()
                            .filter(line -> line.startsWith(reader))
                            .sorted()
                            .toList());
        }
    }
}

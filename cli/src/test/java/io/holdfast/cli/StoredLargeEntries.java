package io.holdfast.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.client.HoldfastClient;
import io.holdfast.client.Producer;
import io.holdfast.client.ProducerRecord;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Small and large records in one partition. From feature level 2 on, a journal has only the small ones. */
final class StoredLargeEntries {
    static final String TOPIC = "pictures";
    static final String LARGE = "large ".repeat(30_000);
    static final List<String> VALUES = List.of("first", LARGE, "between", LARGE + "again", "last");

    private StoredLargeEntries() {}

    static void write(HoldfastClient client) {
        client.topics().create(TOPIC, 1, 1);
        append(client);
    }

    static void append(HoldfastClient client) {
        try (Producer producer = client.newProducer()) {
            for (String value : VALUES) {
                producer.send(ProducerRecord.of(TOPIC, null, value.getBytes(UTF_8)))
                        .join();
            }
        }
    }

    static void assertKept(HoldfastClient client) {
        assertThat(StoredState.values(client, TOPIC)).isEqualTo(VALUES);
    }

    /** Whether a file of the journal in this data directory, or in its folder {@code raft}, has the text. The node must not run. */
    static boolean isInJournal(Path data, String text) throws IOException {
        try (Stream<Path> files = Files.list(data.resolve("journal"))) {
            for (Path file :
                    files.filter(one -> one.toString().endsWith(".journal")).toList()) {
                if (Files.readString(file, StandardCharsets.ISO_8859_1).contains(text)) {
                    return true;
                }
            }
        }
        return false;
    }
}

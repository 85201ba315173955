package io.holdfast.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.client.HoldfastClient;
import io.holdfast.client.Producer;
import io.holdfast.client.ProducerRecord;
import io.holdfast.client.Reader;
import io.holdfast.client.ReaderSettings;
import io.holdfast.client.ReceivedRecord;
import io.holdfast.node.Node;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A whole node, libraries included, under locales with digits, letters and a calendar of their own. */
@Tag("ci")
class NodeLocaleTest {
    /** Loopback, and no other test's. */
    private static final String HOST = OneNode.newHost();

    private final Locale before = Locale.getDefault();

    @TempDir
    Path directory;

    @AfterEach
    void restoreLocale() {
        Locale.setDefault(before);
    }

    @ParameterizedTest
    @ValueSource(strings = {"ar-EG", "tr-TR", "th-TH-u-nu-thai-ca-buddhist", "ja-JP-u-ca-japanese-nu-fullwide"})
    void shouldReadWhatItWroteUnderAnotherLocale(String tag) throws Exception {
        Locale.setDefault(Locale.forLanguageTag(tag));
        try (Node node = OneNode.start(directory.resolve("data"), HOST);
                HoldfastClient client = HoldfastClient.connect(node.address())) {
            client.topics().create("t", 2, 1);
            try (Producer producer = client.newProducer()) {
                for (int i = 0; i < 100; i++) {
                    producer.send(ProducerRecord.of("t", null, ("v" + i).getBytes(StandardCharsets.UTF_8)))
                            .join();
                }
            }
        }
        try (Stream<Path> files = Files.walk(directory)) {
            assertThat(files).allMatch(file -> file.getFileName().toString().matches("\\p{ASCII}+"));
        }

        Locale.setDefault(Locale.ROOT);
        List<String> values = new ArrayList<>();
        try (Node node = OneNode.start(directory.resolve("data"), HOST);
                HoldfastClient client = HoldfastClient.connect(node.address());
                Reader reader = client.newReader(ReaderSettings.of("t"))) {
            for (ReceivedRecord record : reader) {
                values.add(new String(record.value(), StandardCharsets.UTF_8));
            }
        }
        assertThat(values).hasSize(100).doesNotHaveDuplicates();
    }
}

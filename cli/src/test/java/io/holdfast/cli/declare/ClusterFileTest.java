package io.holdfast.cli.declare;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.client.TopicConfig;
import io.holdfast.text.Printable;
import java.io.IOException;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class ClusterFileTest {
    @Test
    void shouldReadAllDocumentsAndShareSettings() {
        ClusterFile file = ClusterFile.parse("""
                topics:
                  a: &usual
                    queue-groups: {g: }
                  b: *usual
                ---
                topics:
                  c:
                    # partitions: 2
                consumer-groups:
                  # h: {}
                """, "f");

        assertThat(file.topics()).containsOnlyKeys("a", "b", "c");
        assertThat(file.queueGroups().get("a")).containsOnlyKeys("g");
        assertThat(file.queueGroups().get("b")).containsOnlyKeys("g");
        assertThatThrownBy(() -> ClusterFile.parse("topics: {a: }\n---\ntopics: {a: }", "f"))
                .hasMessageContaining("'a' is in two documents");
    }

    @Test
    void shouldReadValuesAsPeopleTypeThem() {
        assertThat(
                        config(
                                "partitions: 010, retain-for: 1w, retain-bytes: 1MB, settled: Work-Queue, reject-when-full: yes"))
                .isEqualTo(config("partitions: 10, retain-for: 7d, retain-bytes: 1000000, settled: work_queue,"
                        + " reject-when-full: true"));
        assertThatThrownBy(() -> config("retain-for: 6M")).hasMessageContaining("t: retain-for: '6M' is ambiguous");
        assertThatThrownBy(() -> config("compaction: ")).hasMessageContaining("write {} for its default settings");
    }

    @Test
    void shouldReadWhatItWrites() throws IOException {
        ClusterFile file = ClusterFile.parse("consumer-groups: {'010': , 'null': , 'no': , '*a': }", "f");

        assertThat(ClusterFile.parse(file.toYaml(), "f")).isEqualTo(file);
    }

    private static TopicConfig config(String settings) {
        ClusterFile file = ClusterFile.parse("topics: {t: {" + settings + "}}", "f");
        return ConfigText.merge(file.topics().get("t"), TopicConfig.builder().build(), "t");
    }

    @Test
    void shouldReadBackNamesThatWerePrintedWithEscapes() throws Exception {
        ClusterFile file = ClusterFile.parse("consumer-groups: {plain: {}}", "f");
        for (String name : List.of("a\u202eb", "a\u001b[2J\nb\t\u0085\u2028", "tag\udb40\udc41")) {
            file.consumerGroups().put(name, file.consumerGroups().get("plain"));
        }

        String printed = file.toYaml().lines().map(Printable::of).collect(Collectors.joining("\n"));

        assertThat(ClusterFile.parse(printed, "f").consumerGroups()).isEqualTo(file.consumerGroups());
    }
}

package io.holdfast.cli.declare;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.client.Binding;
import io.holdfast.client.QueueDeclaration;
import io.holdfast.client.TopicConfig;
import io.holdfast.text.Printable;
import java.io.IOException;
import java.math.BigDecimal;
import java.time.Instant;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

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

    @Test
    void shouldKeepTheTypesOfArguments() throws IOException {
        Map<String, Object> arguments = new HashMap<>();
        List<Object> values = Arrays.asList(
                5,
                "5",
                -1.5e-9,
                "-1.5E-9",
                true,
                "true",
                null,
                "null",
                "",
                " a ",
                "#",
                "010",
                1.5f,
                Double.NaN,
                new BigDecimal("1.50"),
                Instant.ofEpochSecond(7),
                new byte[] {0, -1},
                List.of(1, List.of("2")),
                Map.of("$bytes", "no Base64"),
                Map.of("<<", 1));
        values.forEach(value -> arguments.put("v" + arguments.size(), value));
        ClusterFile file = ClusterFile.of(Declarations.none());
        file.declarations().add(Binding.toQueue("1", "no", "*.#").withArguments(arguments));
        file.declarations().add(QueueDeclaration.of("<<").withArguments(Map.of("x-dead-letter-routing-key", "7")));

        assertThat(ClusterFile.parse(file.toYaml(), "f")).isEqualTo(file);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            exchanges: {e: }                              | /: exchanges: e: type is missing
            exchanges: {e: {type: ring}}                  | write direct, fanout, topic or headers
            queues: {q: {x-message-ttl: 5}}               | there is no setting 'x-message-ttl'; there are durable
            queues: {q: {durable: perhaps}}               | /: queues: q: durable:
            queues: {q: {arguments: [a]}}                 | expected arguments of the form NAME: VALUE
            queues: {q: {arguments: {t: {$time: noon}}}}  | 'noon' is no value of the type $time
            bindings: {source: e}                         | bindings: expected a list
            bindings: [{source: e}]                       | entry 1: name its destination
            bindings: [{source: e, queue: q, key: }]      | put the key in quotes
            """)
    void shouldNameAWrongDeclaration(String sections, String message) {
        assertThatThrownBy(() -> ClusterFile.parse("namespaces: {/: {" + sections + "}}", "f"))
                .hasMessageContaining(message);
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

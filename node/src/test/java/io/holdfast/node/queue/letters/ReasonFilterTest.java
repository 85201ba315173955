package io.holdfast.node.queue.letters;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.consensus.Refusal;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

class ReasonFilterTest {
    private static final String REASON = "Timeout (30 s) for 123e4567-e89b-12d3-a456-426614174000 on 2026-01-31";

    @ParameterizedTest
    @ValueSource(
            strings = {
                "out",
                "(?i)^timeout",
                "^(?!refused)",
                "^Timeout \\(30 s\\) .*$",
                ".*for.*on.*",
                "[0-9a-f]{8}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{12} on \\d{4}-\\d{2}-\\d{2}",
                "(A|B|C|D|E|F|G|H|I|J|K|L|M|N|O|P|Q|R|S|T|U|V|W|X|Y|Z)ime"
            })
    void shouldTakeWhatPeopleWrite(String regex) {
        assertThat(ReasonFilter.compile(regex).isFoundIn(REASON)).isTrue();
        assertThat(ReasonFilter.compile(regex).isFoundIn("refused")).isFalse();
    }

    static List<String> endless() {
        return List.of(
                "(.*a){20}b",
                ".*".repeat(30) + "b",
                "(|)".repeat(60) + "\\z",
                "(|b{0})".repeat(60) + "\\z",
                "^?".repeat(60) + "\\z",
                "((^{1000}){1000}){1000000}",
                "(?x)^{1 000 000 000}");
    }

    @ParameterizedTest
    @MethodSource("endless")
    void shouldRefuseWhatWouldOccupyAThread(String regex) {
        assertThatThrownBy(() -> ReasonFilter.compile(regex).isFoundIn("a".repeat(200)))
                .isInstanceOf(Refusal.class)
                .hasMessageContaining("use a simpler regular expression");
    }

    @Test
    void shouldSayWhatIsInvalid() {
        assertThatThrownBy(() -> ReasonFilter.compile("a("))
                .isInstanceOf(Refusal.class)
                .hasMessageContaining("Unclosed group");
    }
}

package io.holdfast.node.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

class YamlFileTest {
    @Test
    void shouldKeepValuesAsWrittenAndResolveAliases() {
        String yaml = """
                a: &base {n: 010, v: 1.10, w: no}
                b: {w: ~, <<: *base, n: "null"}
                ---
                # nothing
                ---
                null: [12:30]
                """;

        assertThat(YamlFile.documents(yaml, "f").toString().replace('"', '\''))
                .isEqualTo("[{'a':{'n':'010','v':'1.10','w':'no'},'b':{'w':null,'n':'null','v':'1.10'}},"
                        + " {'null':['12:30']}]");
    }

    @Test
    void shouldNameTheLineAndTheCause() {
        assertRefused("a:\n  b: 1\n  'b': 2", "f, line 3: 'b' is already in line 2");
        assertRefused("a:\n\tb: 1", "f, line 2: not valid YAML");
        assertRefused("a: 'open\nb: 1\n", "from line 1");
        assertRefused("a: 1\nb: \u001b", "f, line 2: remove the invisible character U+001B");
        assertRefused("a: !env HOME", "tag !env");
        assertRefused("a: &x [*x]", "anchor &x");
        assertRefused("a: {{ .Values.a }}", "must be plain text");
        assertRefused("a:\n  b:\u00a01\n  c: 2", "no-break space");
        assertRefused("a=1", "NAME: VALUE");
    }

    @Test
    void shouldRefuseWhatWouldNeedMuchMemory() {
        StringBuilder doubling = new StringBuilder("a0: &a0 [x, x, x, x, x, x, x, x]\n");
        for (int i = 1; i < 10; i++) {
            doubling.append("a" + i + ": &a" + i + " [" + ("*a" + (i - 1) + ", ").repeat(8) + "]\n");
        }
        assertRefused(doubling.toString(), "more than 250000 values");
        assertRefused("a: " + "[".repeat(100_000), "more than 20 levels");
    }

    private static void assertRefused(String yaml, String cause) {
        assertThatThrownBy(() -> YamlFile.documents(yaml, "f"))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining(cause)
                .satisfies(refusal -> assertThat(refusal.getMessage()).hasLineCount(1));
    }
}

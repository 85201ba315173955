package io.holdfast.protocols.jms;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.build.Seeds;
import io.holdfast.consensus.filter.Selector;
import io.holdfast.protocols.DamagedInputs;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import org.apache.activemq.command.ActiveMQMessage;
import org.apache.activemq.filter.MessageEvaluationContext;
import org.apache.activemq.selector.SelectorParser;
import org.junit.jupiter.api.Test;

/** Random selectors have the results that they have in ActiveMQ. */
class SelectorAgreementTest {
    private final long seed = Seeds.first();
    private final Random random = new Random(seed);

    @Test
    void shouldMatchWhatActiveMqMatches() throws Exception {
        System.out.println("seed " + seed);
        int matches = 0;
        for (int i = 0; i < 3_000; i++) {
            Map<String, Object> fields = Map.of(
                    "n",
                    (long) random.nextInt(-3, 4),
                    "d",
                    random.nextInt(-4, 5) / 2.0,
                    "s",
                    oneOf("", "a", "ab", "a_b", "ba"),
                    "b",
                    random.nextBoolean());
            ActiveMQMessage message = new ActiveMQMessage();
            message.setProperties(fields);
            MessageEvaluationContext context = new MessageEvaluationContext();
            context.setMessageReference(message);
            String text = condition(3);
            boolean expected = SelectorParser.parse(text).matches(context);

            assertThat(Selector.parse(text).matches(fields::get))
                    .as("%s for %s", text, fields)
                    .isEqualTo(expected);
            matches += expected ? 1 : 0;
        }
        assertThat(matches).isBetween(500, 2_500);
    }

    private String condition(int depth) {
        String name = oneOf("s", "s", "absent");
        return switch (random.nextInt(depth == 0 ? 6 : 10)) {
            case 0 -> number(2) + oneOf(" = ", " <> ", " < ", " <= ", " > ", " >= ") + number(1);
            case 1 -> number(1) + oneOf("", " NOT") + " BETWEEN " + number(0) + " AND " + number(0);
            case 2 -> name + oneOf("", " NOT") + " LIKE " + oneOf("'a%'", "'_b'", "'%'", "'a!_b' ESCAPE '!'");
            case 3 -> name + oneOf("", " NOT") + " IN ('a', 'ba')";
            case 4 -> name + oneOf(" IS NULL", " IS NOT NULL", " = 'a'", " <> 'ab'");
            case 5 -> oneOf("b", "b = TRUE", "TRUE", "FALSE");
            case 6 -> "NOT (" + condition(depth - 1) + ")";
            default -> condition(depth - 1) + oneOf(" AND ", " OR ") + condition(depth - 1);
        };
    }

    private String number(int depth) {
        return depth == 0 || random.nextBoolean()
                ? oneOf("n", "d", "absent", "0", "2", "1.5")
                : number(depth - 1) + oneOf(" + ", " - ", " * ", " / ") + number(depth - 1);
    }

    private String oneOf(String... choices) {
        return choices[random.nextInt(choices.length)];
    }

    @Test
    void shouldReadOrRefuseDamagedSelectors() {
        DamagedInputs.feed(
                Seeds.first(),
                SelectorFuzzer::fuzzerTestOneInput,
                Stream.of(
                                "a LIKE 'x!%_%' ESCAPE '!' OR b NOT IN ('1', 'it''s')",
                                "NOT (-a / b % 0x1F BETWEEN 1.5e3 AND 017L) AND \"c\" IS NULL",
                                Selector.CONVERTS + "a + 1 >= JMSPriority AND b <> TRUE")
                        .map(text -> text.getBytes(StandardCharsets.UTF_8))
                        .toArray(byte[][]::new));
    }
}

package io.holdfast.chaos.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.chaos.history.Event.Type;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SchemaCheckerTest {
    private static final String REGISTER = "register-schema";
    private static final Object FIRST = version("s", 1, 1, "a:int");
    private static final Object SECOND = version("s", 2, 2, "b:int");

    private final Told told = new Told().done(0, REGISTER, Map.of("subject", "s", "id", 1, "schema", "a:int"));

    @Test
    void shouldAcceptBothOutcomesOfAnUnansweredRegistration() {
        told.invoke(1, REGISTER, SECOND).info(1, REGISTER, SECOND);

        assertThat(afterListing(FIRST)).isEmpty();
        assertThat(afterListing(FIRST, SECOND)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "t, 1, 1, b:int, id-reused",
        "s, 1, 2, b:int, version-reused",
        "s, 2, 2, a:string, incompatible",
        "s, 2, 1, a:int, duplicate",
        "s, 3, 2, b:int, gap"
    })
    void shouldFindAWrongRegistration(String subject, int number, int id, String schema, String anomaly) {
        Object wrong = version(subject, number, id, schema);
        told.done(0, REGISTER, wrong);

        assertThat(afterListing(FIRST, wrong)).containsExactly(anomaly);
    }

    @Test
    void shouldNeedEachAcknowledgedSchemaInEachList() {
        assertThat(told.anomalies(new SchemaChecker())).containsExactly("no-final-read");
        assertThat(afterListing(FIRST)).isEmpty();
        assertThat(afterListing()).containsExactly("lost");
    }

    @Test
    void shouldFindARefusedSchema() {
        told.invoke(0, REGISTER, SECOND).fail(0, REGISTER, SECOND);

        assertThat(afterListing(FIRST, SECOND)).containsExactly("unexpected");
    }

    @Test
    void shouldFindWrongLookups() {
        told.done(0, "get-schema", Map.of("id", 1)).done(0, "get-schema", Map.of("id", 1, "schema", "b:int"));

        assertThat(afterListing(FIRST)).containsExactlyInAnyOrder("stale-read", "id-reused");
    }

    private Set<String> afterListing(Object... versions) {
        return told.atLast(9, "1", Type.OK, "list-schemas", versions).anomalies(new SchemaChecker());
    }

    private static Object version(String subject, int number, int id, String schema) {
        return Map.of("subject", subject, "version", number, "id", id, "schema", schema);
    }
}

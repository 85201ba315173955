package io.holdfast.cli.schema;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.client.ErrorReason;
import io.holdfast.client.HoldfastException;
import io.holdfast.client.ResolvedSchema;
import io.holdfast.client.SchemaDefinition;
import io.holdfast.client.SchemaFormat;
import io.holdfast.client.SchemaVersion;
import io.holdfast.client.WriteOutcome;
import io.holdfast.record.HeaderNames;
import io.holdfast.record.RecordHeader;
import io.holdfast.record.SchemaFraming;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class RecordDecoderTest {
    private static final byte[] TYPED = SchemaFraming.frame(1, new byte[] {2, 0x7f});

    private final List<String> warnings = new ArrayList<>();
    private int calls;

    @Test
    void shouldReadASchemaOnceAndEscapeControlCharacters() {
        SchemaVersion text = new SchemaVersion("s", 1, 1, SchemaDefinition.of(SchemaFormat.AVRO, "\"string\""), false);
        SchemaCache schemas = new SchemaCache(id -> {
            calls++;
            return new ResolvedSchema(text, Map.of());
        });
        RecordDecoder decoder = new RecordDecoder(schemas, true, "", warnings::add);

        assertThat(decoder.readable(TYPED, List.of()))
                .isEqualTo(decoder.readable(TYPED, List.of()))
                .asString(UTF_8)
                .isEqualTo("\"\\u007f\"");
        assertThat(calls).isOne();
    }

    @Test
    void shouldNotTakeTheFirstBytesOfAMessageOfPulsarForAnId() {
        List<RecordHeader> headers = List.of(new RecordHeader(HeaderNames.PULSAR_SCHEMA_VERSION, new byte[] {'0'}));

        assertThat(failing(ErrorReason.UNAVAILABLE, true).readable(TYPED, headers))
                .isEqualTo(TYPED);
    }

    @Test
    void shouldWarnOfFewUnknownIds() {
        RecordDecoder decoder = failing(ErrorReason.SCHEMA_NOT_FOUND, true);
        for (int id = 1; id < 100; id++) {
            byte[] bytes = SchemaFraming.frame(id, new byte[0]);
            assertThat(decoder.readable(bytes, List.of())).isEqualTo(bytes);
        }
        assertThat(warnings).hasSize(10);
    }

    @Test
    void shouldFailWithoutARegistryOnlyIfTheUserAskedToDecode() {
        RecordDecoder inTerminal = failing(ErrorReason.UNAVAILABLE, false);
        assertThat(inTerminal.readable(TYPED, List.of()))
                .isEqualTo(inTerminal.readable(TYPED, List.of()))
                .isEqualTo(TYPED);
        assertThat(calls).isOne();
        assertThat(warnings).hasSize(1);

        assertThatThrownBy(() -> failing(ErrorReason.UNAVAILABLE, true).readable(TYPED, List.of()))
                .isInstanceOf(HoldfastException.class);
    }

    private RecordDecoder failing(ErrorReason reason, boolean isRequired) {
        SchemaCache schemas = new SchemaCache(id -> {
            calls++;
            throw new HoldfastException(reason, WriteOutcome.NOT_APPLIED, "refused");
        });
        return new RecordDecoder(schemas, isRequired, "", warnings::add);
    }
}

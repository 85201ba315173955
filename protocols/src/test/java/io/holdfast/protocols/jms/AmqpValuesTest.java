package io.holdfast.protocols.jms;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.holdfast.consensus.Refusal;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.UUID;
import org.apache.qpid.protonj2.types.Symbol;
import org.apache.qpid.protonj2.types.UnknownDescribedType;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class AmqpValuesTest {
    /** Each unit begins a value that contains the next one: as its descriptor, or as what it describes. */
    @ParameterizedTest
    @ValueSource(strings = {"00", "005377", "005301", "0040"})
    void shouldRefuseEndlessNesting(String unit) {
        byte[] message = HexFormat.of().parseHex("005377" + unit.repeat(100_000) + "40");

        assertThatThrownBy(() -> AmqpValues.sections(message).forEach(AmqpValues.Encoded::decode))
                .isInstanceOf(Refusal.class);
    }

    /** As above, and as the element of a list, the value of a map, and the type of an array's elements. */
    @ParameterizedTest
    @ValueSource(strings = {"00", "005301", "c0ff01", "c1ff0240", "e0ff0100", "d0000000ff00000001"})
    void shouldRefuseDeepNestingWithoutReadingIt(String unit) {
        ByteBuffer value = ByteBuffer.wrap(HexFormat.of().parseHex(unit.repeat(10_000) + "40"));

        assertThatThrownBy(() -> AmqpNesting.checkFirst(value)).hasMessageContaining("at most 64 deep");
        assertThat(value.position()).isLessThan(1_000);
    }

    @Test
    void shouldLimitTheDescriptorsThatAreNoNumbers() {
        int count = AmqpNesting.NAMED_DESCRIPTORS_MAX + 1;
        String list = String.format(Locale.ROOT, "005377d0%08x%08x", 4 + 5 * count, count) + "00a3016140".repeat(count);

        assertThatThrownBy(() -> AmqpValues.collectionIn(ByteString.fromHex(list)))
                .hasMessageContaining("descriptors that are no numbers");
    }

    @Test
    void shouldWalkOverValuesOfEachLayout() {
        List<Object> values = List.of(
                true,
                (byte) 1,
                (short) 2,
                3f,
                4d,
                new UUID(5, 6),
                "a",
                "b".repeat(300),
                List.of(),
                Map.of("c", List.of(7)),
                new int[] {8, 9},
                new String[][] {{"d"}, {"e"}},
                new UnknownDescribedType(Symbol.valueOf("f"), "g"));
        ByteBuffer encoded =
                AmqpValues.write(values).concat(ByteString.fromHex("00")).asReadOnlyByteBuffer();

        AmqpNesting.checkFirst(encoded);

        assertThat(encoded.remaining()).isOne();
    }

    /** An array of nulls has no bytes for its elements. */
    @Test
    void shouldRefuseAnArrayThatOnlyClaimsItsSize() {
        assertThatThrownBy(() -> AmqpValues.collectionIn(ByteString.fromHex("005377f0000000057ffffff040")))
                .isInstanceOf(Refusal.class);
    }
}

package io.holdfast.protocols.pulsar;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class PulsarNameTest {
    @ParameterizedTest
    @CsvSource({
        "x, x, -1",
        "public/default/x, x, -1",
        "persistent://public/default/a.b-partition-12, a.b, 12",
        "x-partition-0-s-DLQ, x-partition-0-s-DLQ, -1",
        "x-partition-01, x-partition-01, -1",
        "persistent://shop/eu/x-partition-0, _ns.shop_-2Feu.x, 0",
        "ä, _-C3_-A4, -1"
    })
    void shouldTranslateBothWays(String given, String stored, int index) {
        PulsarName name = PulsarName.parse(given);

        assertThat(name.stored()).isEqualTo(stored);
        assertThat(name.index()).isEqualTo(index);
        assertThat(name.toString()).startsWith("persistent://").endsWith(given);
        assertThat(PulsarName.ofStored(stored)).contains(name.withIndex(PulsarName.WHOLE));
    }

    @Test
    void shouldRefuseOtherNames() {
        for (String name : List.of("", "a/b", "persistent://x", "non-persistent://a/b/c", "a/b/", "x".repeat(2_000))) {
            assertThatThrownBy(() -> PulsarName.parse(name)).isInstanceOf(PulsarError.class);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"x-partition-1", "_ns.host.x", "a_-2Fb_-2Fc", "_ns.public_-2Fdefault.x"})
    void shouldHideATopicWhoseNameWouldLeadElsewhere(String stored) {
        assertThat(PulsarName.ofStored(stored)).isEmpty();
    }
}

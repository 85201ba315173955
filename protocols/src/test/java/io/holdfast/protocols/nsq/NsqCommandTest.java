package io.holdfast.protocols.nsq;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.build.Seeds;
import io.holdfast.protocols.DamagedInputs;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

class NsqCommandTest {
    @Test
    void shouldReadOrRefuseDamagedCommands() {
        byte[] valid =
                "IDENTIFY\n\0\0\0\24{\"msg_timeout\":5000}SUB a b\r\nPUB a\n\0\0\0\1xMPUB a\n\0\0\0\16\0\0\0\2\0\0\0\1y\0\0\0\1zNOP\n"
                        .getBytes(StandardCharsets.ISO_8859_1);
        assertThat(NsqCommandFuzzer.read(valid, 1)).hasSize(5).doesNotHaveAnyElementsOfTypes(String.class);

        DamagedInputs.feed(Seeds.first(), NsqCommandFuzzer::fuzzerTestOneInput, valid);
    }
}

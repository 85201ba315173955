package io.holdfast.node.gateway.kafka;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.security.GeneralSecurityException;
import java.util.Base64;
import javax.security.sasl.SaslException;
import org.apache.kafka.common.security.scram.internals.ScramFormatter;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;
import org.apache.kafka.common.security.scram.internals.ScramMessages.ClientFinalMessage;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ScramExchangeTest {
    private static final String PASSWORD = "correct horse battery";
    private static final int ITERATIONS = 4_096;

    private ScramFormatter formatter;
    private ScramExchange exchange;

    @BeforeEach
    void begin() throws GeneralSecurityException, SaslException {
        formatter = new ScramFormatter(ScramMechanism.SCRAM_SHA_256);
        exchange = ScramExchange.begin(
                ScramMechanism.SCRAM_SHA_256,
                "n,,n=anna,r=mine".getBytes(UTF_8),
                user -> formatter.generateCredential(PASSWORD, ITERATIONS));
    }

    private byte[] finish(String nonce, String password) throws GeneralSecurityException, SaslException {
        ClientFinalMessage last = new ClientFinalMessage("n,,".getBytes(UTF_8), nonce);
        byte[] salted = formatter.saltedPassword(password, exchange.challenge().salt(), ITERATIONS);
        last.proof(formatter.clientProof(salted, exchange.first(), exchange.challenge(), last));
        return exchange.finish(last.toBytes());
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "mine"})
    void shouldCheckThePasswordAlsoIfTheClientRepeatsItsNonce(String before) throws Exception {
        String nonce = before + exchange.challenge().nonce();
        assertThat(new String(finish(nonce, PASSWORD), UTF_8)).startsWith("v=");
        assertThatThrownBy(() -> finish(nonce, "another password")).isInstanceOf(SaslException.class);
    }

    @Test
    void shouldRefuseOtherNonces() {
        assertThatThrownBy(() -> finish("mine", PASSWORD)).isInstanceOf(SaslException.class);
        assertThatThrownBy(() -> finish("other" + exchange.challenge().nonce(), PASSWORD))
                .isInstanceOf(SaslException.class);
    }

    @Test
    void shouldRefuseAProofOfAnotherLength() {
        String last = "c=biws,r=" + exchange.challenge().nonce() + ",p="
                + Base64.getEncoder().encodeToString(new byte[3]);
        assertThatThrownBy(() -> exchange.finish(last.getBytes(UTF_8))).isInstanceOf(SaslException.class);
    }
}

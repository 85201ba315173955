package io.holdfast.node.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.consensus.Refusal;
import io.holdfast.internal.v1.ScramCredential;
import java.util.List;
import org.apache.kafka.common.security.scram.internals.ScramFormatter;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;
import org.junit.jupiter.api.Test;

class KafkaSaltedPasswordTest {
    @Test
    void shouldTakeAPasswordThatTheClientHasSalted() throws Exception {
        ScramFormatter kafka = new ScramFormatter(ScramMechanism.SCRAM_SHA_256);
        byte[] salt = kafka.secureRandomBytes();
        byte[] salted = kafka.saltedPassword("password", salt, 4_096);
        ScramCredential stored = Passwords.ofSalted("SCRAM-SHA-256", salt, 4_096, salted);
        assertThat(Passwords.matches("password", List.of(stored))).isTrue();
        assertThat(stored.getServerKey().toByteArray()).isEqualTo(kafka.serverKey(salted));
        for (Runnable wrong : List.<Runnable>of(
                () -> Passwords.ofSalted("SCRAM-SHA-256", salt, 8_192, salted),
                () -> Passwords.ofSalted("SCRAM-SHA-256", new byte[16], 4_096, salted),
                () -> Passwords.ofSalted("SCRAM-SHA-256", new byte[0], 4_096, salted),
                () -> Passwords.ofSalted("SCRAM-SHA-256", salt, 4_096, new byte[0]),
                () -> Passwords.ofSalted("SCRAM-SHA-512", salt, 4_096, salted))) {
            assertThatThrownBy(wrong::run).isInstanceOf(Refusal.class);
        }
    }
}

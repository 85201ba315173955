package io.holdfast.node.security;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.holdfast.internal.v1.ScramCredential;
import io.holdfast.internal.v1.UserRow;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.Test;

class PasswordsTest {
    /** The exchange in section 3 of RFC 7677: its salt, and the server key that its server signature was made with. */
    @Test
    void shouldStoreWhatTheStandardSays() {
        ScramCredential example = ScramCredential.newBuilder()
                .setMechanism("SCRAM-SHA-256")
                .setSalt(ByteString.copyFrom(Base64.getDecoder().decode("W22ZaJ0SNY7soEsUEjb6gQ==")))
                .setIterations(4096)
                .setStoredKey(
                        ByteString.copyFrom(Base64.getDecoder().decode("WG5d8oPm3OtcPnkdi4Uo7BkeZkBFzpcXkuLmtbsT4qY=")))
                .build();
        assertThat(Passwords.matches("pencil", List.of(example))).isTrue();
        assertThat(Passwords.matches("pencils", List.of(example))).isFalse();
    }

    /** Otherwise, the first message of SCRAM would tell which users exist. */
    @Test
    void shouldShowUnknownUsersASaltThatStaysTheSame() {
        ByteString secret = Passwords.newSecret();
        ScramCredential real = Passwords.store("password").get(1);
        UserRow anna = UserRow.newBuilder().addCredentials(real).build();
        String mechanism = real.getMechanism();
        assertThat(Passwords.credential(secret, "anna", anna, mechanism)).isEqualTo(real);

        ScramCredential unknown = Passwords.credential(secret, "bert", null, mechanism);
        assertThat(List.of(unknown, real))
                .allSatisfy(one -> assertThat(one.getSalt().toStringUtf8()).matches("[0-9a-z]{20,26}"));
        assertThat(unknown.getStoredKey().size()).isEqualTo(real.getStoredKey().size());
        assertThat(unknown.getIterations()).isEqualTo(real.getIterations());
        assertThat(Passwords.credential(secret, "bert", UserRow.getDefaultInstance(), mechanism))
                .as("without a password")
                .isEqualTo(unknown);
        assertThat(Passwords.credential(secret, "carl", null, mechanism).getSalt())
                .isNotEqualTo(unknown.getSalt());
        assertThat(Passwords.credential(Passwords.newSecret(), "bert", null, mechanism)
                        .getSalt())
                .as("nobody else can compute it")
                .isNotEqualTo(unknown.getSalt());
    }

    @Test
    void shouldKnowAPasswordAgain() {
        List<ScramCredential> stored = Passwords.store("pässword");
        assertThat(stored).extracting(ScramCredential::getMechanism).containsExactly("SCRAM-SHA-256", "SCRAM-SHA-512");
        assertThat(Passwords.matches("pässword", stored)).isTrue();
        assertThat(Passwords.matches("password", stored)).isFalse();
        assertThat(Passwords.matches("pässword", List.of())).isFalse();
        assertThat(Passwords.store("pässword")).as("salted").doesNotContainAnyElementsOf(stored);
    }
}

package io.holdfast.node.security;

import static org.assertj.core.api.Assertions.assertThat;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JOSEObjectType;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.ECDSASigner;
import com.nimbusds.jose.crypto.MACSigner;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.PlainJWT;
import com.nimbusds.jwt.SignedJWT;
import io.holdfast.consensus.Refusal;
import io.holdfast.node.config.NodeConfig.Tokens;
import io.holdfast.v1.ErrorReason;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TokenVerifierTest {
    private Path keys;
    private long nanos;
    private ECKey key;
    private TokenVerifier verifier;

    @BeforeEach
    void start(@TempDir Path folder) throws IOException, JOSEException {
        key = newKey();
        keys = folder.resolve("keys.json");
        Files.writeString(keys, new JWKSet(key.toPublicJWK()).toString());
        verifier = new TokenVerifier(
                new Tokens(keys.toString(), "https://id.example", "holdfast", "sub", ""), () -> nanos);
    }

    private static ECKey newKey() throws JOSEException {
        return new ECKeyGenerator(Curve.P_256).keyID("one").generate();
    }

    @AfterEach
    void stop() {
        verifier.close();
    }

    private static JWTClaimsSet claims(UnaryOperator<JWTClaimsSet.Builder> change) {
        return change.apply(new JWTClaimsSet.Builder()
                        .subject("anna")
                        .issuer("https://id.example")
                        .audience("holdfast")
                        .expirationTime(Date.from(Instant.now().plusSeconds(3600))))
                .build();
    }

    private static String signed(ECKey by, UnaryOperator<JWTClaimsSet.Builder> change) throws JOSEException {
        SignedJWT token = new SignedJWT(
                new JWSHeader.Builder(JWSAlgorithm.ES256).keyID("one").build(), claims(change));
        token.sign(new ECDSASigner(by));
        return token.serialize();
    }

    /** Tries again while the keys are being read, as clients do. */
    private TokenVerifier.Holder holderOf(String token) {
        while (true) {
            try {
                return verifier.holderOf(token);
            } catch (Refusal refusal) {
                assertThat(refusal.reason()).isEqualTo(ErrorReason.ERROR_REASON_OVERLOADED);
                Thread.yield();
            }
        }
    }

    private String typed(String type) throws JOSEException {
        SignedJWT token = new SignedJWT(
                new JWSHeader.Builder(JWSAlgorithm.ES256)
                        .type(new JOSEObjectType(type))
                        .build(),
                claims(claims -> claims));
        token.sign(new ECDSASigner(key));
        return token.serialize();
    }

    @Test
    void shouldAcceptOnlyTheTypesOfLogins() throws JOSEException {
        for (String type : List.of("JWT", "at+jwt", "application/at+JWT")) {
            assertThat(holderOf(typed(type))).as(type).isNotNull();
        }
        for (String type : List.of("logout+jwt", "dpop+jwt", "secevent+jwt")) {
            assertThat(holderOf(typed(type))).as(type).isNull();
        }
    }

    @Test
    void shouldReadTheKeysForAnUnknownOneButNotEachTime() throws Exception {
        ECKey second = newKey();
        Files.writeString(keys, new JWKSet(second.toPublicJWK()).toString());
        assertThat(holderOf(signed(second, claims -> claims))).isNotNull();
        assertThat(holderOf(signed(key, claims -> claims))).as("withdrawn").isNull();

        ECKey third = newKey();
        Files.writeString(keys, new JWKSet(third.toPublicJWK()).toString());
        assertThat(holderOf(signed(third, claims -> claims))).isNull();
        nanos += ProviderKeys.BETWEEN_READS.toNanos();
        assertThat(holderOf(signed(third, claims -> claims))).isNotNull();
    }

    @Test
    void shouldPrefixVerifiedAddressesOfGoogle() throws JOSEException {
        verifier.close();
        verifier = new TokenVerifier(
                new Tokens(keys.toString(), "https://accounts.google.com", "holdfast", "email", "sso."));
        UnaryOperator<JWTClaimsSet.Builder> anna =
                claims -> claims.issuer("accounts.google.com").claim("email", "anna@example.com");
        assertThat(holderOf(signed(key, anna)).user()).isEqualTo("sso.anna@example.com");
        assertThat(holderOf(signed(key, claims -> anna.apply(claims).claim("email_verified", false))))
                .isNull();
    }

    @Test
    void shouldKnowTheUserOfAToken() throws JOSEException {
        assertThat(verifier.holderOf(signed(key, claims -> claims)))
                .extracting(TokenVerifier.Holder::user)
                .isEqualTo("anna");
    }

    @Test
    void shouldRefuseTokensThatWereNotMeantForIt() throws JOSEException {
        Date past = Date.from(Instant.now().minusSeconds(3600));
        assertThat(holderOf(signed(newKey(), claims -> claims)))
                .as("of another key")
                .isNull();
        assertThat(verifier.holderOf(signed(key, claims -> claims.expirationTime(past))))
                .isNull();
        assertThat(verifier.holderOf(signed(key, claims -> claims.expirationTime(null))))
                .isNull();
        assertThat(verifier.holderOf(signed(key, claims -> claims.issuer("https://other.example"))))
                .isNull();
        assertThat(verifier.holderOf(signed(key, claims -> claims.audience("shop"))))
                .isNull();
        assertThat(verifier.holderOf(signed(key, claims -> claims.subject(null))))
                .isNull();
    }

    @Test
    void shouldRefuseTokensThatAnybodyCanMake() throws JOSEException {
        assertThat(verifier.holderOf(new PlainJWT(claims(claims -> claims)).serialize()))
                .as("algorithm none")
                .isNull();
        SignedJWT shared = new SignedJWT(
                new JWSHeader.Builder(JWSAlgorithm.HS256).keyID("one").build(), claims(claims -> claims));
        shared.sign(new MACSigner(key.toPublicJWK().toJSONString()));
        assertThat(holderOf(shared.serialize()))
                .as("the public key as a shared secret")
                .isNull();
        String good = signed(key, claims -> claims);
        String[] parts = good.split("\\.");
        String other = new PlainJWT(claims(claims -> claims.subject("admin")))
                .serialize()
                .split("\\.")[1];
        for (String altered :
                new String[] {parts[0] + "." + other + "." + parts[2], parts[0] + "." + parts[1] + ".", "", "a.b.c"}) {
            assertThat(holderOf(altered)).as(altered).isNull();
        }
    }
}

package io.holdfast.node.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JOSEObjectType;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.ECDSASigner;
import com.nimbusds.jose.crypto.MACSigner;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.KeyUse;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;
import com.nimbusds.jose.proc.BadJOSEException;
import com.nimbusds.jose.util.JSONObjectUtils;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.PlainJWT;
import com.nimbusds.jwt.SignedJWT;
import io.holdfast.consensus.Refusal;
import io.holdfast.node.config.TokenIssuer;
import io.holdfast.v1.ErrorReason;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.text.ParseException;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TokenVerifierTest {
    private Path keys;
    private long nanos;
    private String audienceClaim = "aud";
    private ECKey key;
    private TokenVerifier verifier;

    @BeforeEach
    void start(@TempDir Path folder) throws IOException, JOSEException {
        key = newKey();
        keys = folder.resolve("keys.json");
        Files.writeString(keys, new JWKSet(key.toPublicJWK()).toString());
        verifier = verifier("https://id.example", "sub", "", "");
    }

    private TokenVerifier verifier(String issuer, String userClaim, String prefix, String rolesClaim) {
        return new TokenVerifier(
                new TokenIssuer(
                        issuer,
                        keys.toString(),
                        null,
                        "holdfast",
                        audienceClaim,
                        userClaim,
                        prefix,
                        rolesClaim,
                        "",
                        Duration.ofMinutes(1)),
                System::currentTimeMillis,
                () -> nanos,
                new LoginWait());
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

    /** Null if it is refused. Tries again while the keys are being read, as clients do. */
    private VerifiedToken holderOf(String token) {
        while (true) {
            try {
                SignedJWT parsed = SignedJWT.parse(token);
                return verifier.isIssuer(parsed.getJWTClaimsSet().getIssuer()) ? verifier.verify(parsed) : null;
            } catch (ParseException | BadJOSEException | JOSEException refused) {
                return null;
            } catch (Refusal refusal) {
                assertThat(refusal.reason()).isEqualTo(ErrorReason.ERROR_REASON_OVERLOADED);
                Thread.yield();
            }
        }
    }

    private static SignedJWT signedWithItsId(ECKey by) throws JOSEException {
        SignedJWT token = new SignedJWT(
                new JWSHeader.Builder(JWSAlgorithm.ES256).keyID(by.getKeyID()).build(), claims(claims -> claims));
        token.sign(new ECDSASigner(by));
        return token;
    }

    private void assertLater(SignedJWT token, ErrorReason reason) {
        assertThatThrownBy(() -> verifier.verify(token))
                .isInstanceOfSatisfying(
                        Refusal.class, refusal -> assertThat(refusal.reason()).isEqualTo(reason));
    }

    @Test
    void shouldRefuseANewKeyOnlyAfterALaterRead() throws Exception {
        ECKey next = new ECKeyGenerator(Curve.P_256).keyID("next").generate();
        ECKey forged = new ECKeyGenerator(Curve.P_256).keyID("forged").generate();
        assertThat(holderOf(signedWithItsId(forged).serialize())).isNull();
        Files.writeString(keys, new JWKSet(List.of(key, next)).toString());

        assertLater(signedWithItsId(next), ErrorReason.ERROR_REASON_OVERLOADED);
        nanos += ProviderKeys.BETWEEN_READS.toNanos();
        assertThat(holderOf(signedWithItsId(next).serialize())).isNotNull();
    }

    @Test
    void shouldFindTheKeyAmongThoseThatProvidersPublish() throws Exception {
        ECKey withoutId = new ECKeyGenerator(Curve.P_256).generate();
        ECKey forEncryption = new ECKeyGenerator(Curve.P_256)
                .keyID("one")
                .keyUse(KeyUse.ENCRYPTION)
                .generate();
        ECKey ofOtherAlgorithm = new ECKeyGenerator(Curve.P_384)
                .keyID("one")
                .algorithm(JWSAlgorithm.ES384)
                .generate();
        String published = new JWKSet(List.of(forEncryption, key, ofOtherAlgorithm, withoutId)).toString();
        verifier.close();
        Files.writeString(keys, published.replace("[", "[{\"kty\": \"AKP\", \"kid\": \"one\"},"));
        verifier = verifier("https://id.example", "sub", "", "");

        assertThat(holderOf(signedWithItsId(key).serialize())).isNotNull();
        assertThat(holderOf(signedWithItsId(withoutId).serialize())).isNotNull();
        assertThat(holderOf(signedWithItsId(forEncryption).serialize())).isNull();
    }

    @Test
    void shouldIgnoreKeysThatItCannotRead() throws Exception {
        Map<String, Object> contradictory = newKey().toPublicJWK().toJSONObject();
        contradictory.putAll(Map.of("use", "sig", "key_ops", List.of("encrypt")));
        verifier.close();
        Files.writeString(keys, """
            {"keys": [{"kty": "RSA", "kid": "without n"}, %s, null, "text", %s]}""".formatted(JSONObjectUtils.toJSONString(contradictory), key.toPublicJWK()));
        verifier = verifier("https://id.example", "sub", "", "");

        assertThat(holderOf(signedWithItsId(key).serialize())).isNotNull();
    }

    @Test
    void shouldKeepKnownKeysWhileTheProviderIsDown() throws Exception {
        VerifiedToken known = holderOf(signed(key, claims -> claims));
        Files.delete(keys);

        assertThat(holderOf(signed(newKey(), claims -> claims)))
                .as("a wrong signature")
                .isNull();
        assertLater(
                signedWithItsId(new ECKeyGenerator(Curve.P_256).keyID("next").generate()),
                ErrorReason.ERROR_REASON_UNAVAILABLE);
        assertThat(verifier.isStillValid(known)).isTrue();

        Files.writeString(keys, new JWKSet(newKey()).toString());
        nanos += ProviderKeys.BETWEEN_READS.toNanos();
        assertThat(holderOf(signed(newKey(), claims -> claims))).isNull();
        assertThat(verifier.isStillValid(known)).as("its key is withdrawn").isFalse();
    }

    @Test
    void shouldNeedATimeOfIssueForRoles() throws JOSEException {
        verifier.close();
        verifier = verifier("https://id.example", "sub", "sso.", "groups");
        Date tomorrow = Date.from(Instant.now().plusSeconds(86_400));

        assertThat(holderOf(signed(key, claims -> claims.issueTime(Date.from(Instant.now())))))
                .isNotNull();
        assertThat(holderOf(signed(key, claims -> claims))).isNull();
        assertThat(holderOf(signed(key, claims -> claims.issueTime(tomorrow)))).isNull();
        assertThat(holderOf(signed(
                        key,
                        claims -> claims.issueTime(Date.from(Instant.now())).notBeforeTime(tomorrow))))
                .isNull();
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
        assertThat(holderOf(signed(key, claims -> claims))).isNotNull();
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
        verifier = verifier("https://accounts.google.com", "email", "sso.", "");
        UnaryOperator<JWTClaimsSet.Builder> anna =
                claims -> claims.issuer("accounts.google.com").claim("email", "anna@example.com");
        assertThat(holderOf(signed(key, anna)).user()).isEqualTo("sso.anna@example.com");
        assertThat(holderOf(signed(key, claims -> anna.apply(claims).claim("email_verified", false))))
                .isNull();
    }

    @ParameterizedTest
    @CsvSource({"client_id, holdfast, holdfast other", "scope, openid holdfast, holdfast/read"})
    void shouldFindTheAudienceOnlyInTheClaimOfTheSettings(String claim, String right, String wrong)
            throws JOSEException {
        String ofCognito = signed(key, claims -> claims.audience(List.of()).claim(claim, right));
        assertThat(holderOf(ofCognito)).as("by default").isNull();

        verifier.close();
        audienceClaim = claim;
        verifier = verifier("https://id.example", "sub", "", "");

        assertThat(holderOf(ofCognito)).isNotNull();
        assertThat(holderOf(signed(key, claims -> claims.claim(claim, wrong)))).isNull();
        assertThat(holderOf(signed(key, claims -> claims))).as("with aud only").isNull();
    }

    @Test
    void shouldKnowTheUserOfAToken() throws JOSEException {
        assertThat(holderOf(signed(key, claims -> claims)))
                .extracting(VerifiedToken::user)
                .isEqualTo("anna");
    }

    @Test
    void shouldRefuseTokensThatWereNotMeantForIt() throws JOSEException {
        Date past = Date.from(Instant.now().minusSeconds(3600));
        assertThat(holderOf(signed(newKey(), claims -> claims)))
                .as("of another key")
                .isNull();
        assertThat(holderOf(signed(key, claims -> claims.expirationTime(past)))).isNull();
        assertThat(holderOf(signed(key, claims -> claims.expirationTime(null)))).isNull();
        assertThat(holderOf(signed(key, claims -> claims.issuer("https://other.example"))))
                .isNull();
        assertThat(holderOf(signed(key, claims -> claims.audience("shop")))).isNull();
        assertThat(holderOf(signed(key, claims -> claims.subject(null)))).isNull();
    }

    @Test
    void shouldRefuseTokensThatAnybodyCanMake() throws JOSEException {
        assertThat(holderOf(new PlainJWT(claims(claims -> claims)).serialize()))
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

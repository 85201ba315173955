package io.holdfast.node.security;

import com.google.common.math.LongMath;
import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.source.JWKSource;
import com.nimbusds.jose.proc.BadJOSEException;
import com.nimbusds.jose.proc.JWSVerificationKeySelector;
import com.nimbusds.jose.proc.SecurityContext;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import com.nimbusds.jwt.proc.BadJWTException;
import com.nimbusds.jwt.proc.DefaultJWTProcessor;
import io.holdfast.node.config.TokenIssuer;
import java.io.Closeable;
import java.text.ParseException;
import java.util.List;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Checks JSON Web Tokens (RFC 7519) that an identity provider has signed: its signature by one of the provider's public keys, issuer,
 * audience and expiry. Thread-safe.
 */
final class TokenVerifier implements Closeable {
    private static final String GOOGLE = "https://accounts.google.com";
    /** Of access and ID tokens (RFC 7519, RFC 9068). Providers sign other types too, such as logout+jwt, which are no logins. */
    private static final Pattern TYPES =
            Pattern.compile("(application/)?(jwt|at\\+jwt|jose)", Pattern.CASE_INSENSITIVE);

    /** Signed with a private key. Without {@code none}, and without those whose secret the node would share with the provider. */
    private static final Set<JWSAlgorithm> ALGORITHMS = Set.of(
            JWSAlgorithm.RS256,
            JWSAlgorithm.RS384,
            JWSAlgorithm.RS512,
            JWSAlgorithm.PS256,
            JWSAlgorithm.PS384,
            JWSAlgorithm.PS512,
            JWSAlgorithm.ES256,
            JWSAlgorithm.ES384,
            JWSAlgorithm.ES512);

    private final TokenIssuer settings;
    private final DefaultJWTProcessor<SecurityContext> processor = new DefaultJWTProcessor<>();
    private final ProviderKeys keys;
    private final LongSupplier clock;

    /** @param clock milliseconds since 1970 */
    TokenVerifier(TokenIssuer settings, LongSupplier clock, LongSupplier nanos, LoginWait wait) {
        this.settings = settings;
        this.clock = clock;
        this.keys = new ProviderKeys(settings, nanos, wait);
        JWKSource<SecurityContext> source = (selector, context) -> selector.select(keys.current());
        processor.setJWSKeySelector(new JWSVerificationKeySelector<>(ALGORITHMS, source));
        processor.setJWSTypeVerifier((type, context) -> {
            if (type != null && !TYPES.matcher(type.getType()).matches()) {
                throw new BadJWTException("its type is not that of an access token");
            }
        });
        processor.setJWTClaimsSetVerifier((claims, context) -> checkUse(claims));
    }

    boolean isIssuer(@Nullable String issuer) {
        // Google documents both forms of its name.
        return settings.issuer().equals(issuer)
                || (settings.issuer().equals(GOOGLE) && GOOGLE.equals("https://" + issuer));
    }

    /**
     * For a token of this issuer.
     *
     * @throws io.holdfast.consensus.Refusal if the token has an unknown key, and the provider has not answered
     */
    VerifiedToken verify(SignedJWT token) throws ParseException, BadJOSEException, JOSEException {
        if (!ALGORITHMS.contains(token.getHeader().getAlgorithm())) {
            throw new BadJWTException("it is not signed with RSA or ECDSA");
        }
        JWKSet used = keys.current();
        JWTClaimsSet claims = signedClaims(token);
        String user = claims.getStringClaim(settings.userClaim());
        if (user == null || user.isEmpty()) {
            throw new BadJWTException("it names no user in the claim " + settings.userClaim());
        }
        // With some providers, people can enter any address.
        if (settings.userClaim().equals("email")
                && String.valueOf(claims.getClaim("email_verified")).equals("false")) {
            throw new BadJWTException("its email address is not verified");
        }
        boolean hasRoles = !settings.rolesClaim().isEmpty();
        return new VerifiedToken(
                settings,
                used,
                settings.userPrefix() + user,
                hasRoles ? ClaimValues.read(claims, settings.rolesClaim()) : List.of(),
                hasRoles && ClaimValues.areOmitted(claims, settings.rolesClaim()),
                hasRoles ? issuedMs(claims) : 0,
                expiresMs(claims));
    }

    /** False if it has expired, or if the provider may have withdrawn its key. */
    boolean isStillValid(VerifiedToken token) {
        return token.keys() == keys.current() && clock.getAsLong() < token.expiresMs();
    }

    private JWTClaimsSet signedClaims(SignedJWT token) throws BadJOSEException, JOSEException {
        try {
            return processor.process(token, null);
        } catch (BadJWTException wrongClaims) {
            throw wrongClaims;
        } catch (BadJOSEException unknownKey) {
            keys.readFor(token.getHeader().getKeyID());
            return processor.process(token, null);
        }
    }

    private void checkUse(JWTClaimsSet claims) throws BadJWTException {
        List<String> audience = ClaimValues.read(claims, settings.audienceClaim());
        if (!audience.contains(settings.audience())) {
            throw new BadJWTException("its audience must include " + settings.audience() + ", and is " + audience
                    + " in the claim " + settings.audienceClaim());
        }
        if (claims.getExpirationTime() == null) {
            throw new BadJWTException("it has no expiry");
        }
        if (clock.getAsLong() >= expiresMs(claims)) {
            throw new BadJWTException(
                    "it was valid until " + claims.getExpirationTime().toInstant());
        }
        if (claims.getNotBeforeTime() != null
                && isFuture(claims.getNotBeforeTime().getTime())) {
            throw new BadJWTException(
                    "it is valid only from " + claims.getNotBeforeTime().toInstant());
        }
    }

    private long expiresMs(JWTClaimsSet claims) {
        return LongMath.saturatedAdd(
                claims.getExpirationTime().getTime(), settings.clockSkew().toMillis());
    }

    /** The roles of a token from the future would outlast those of all later tokens. */
    private long issuedMs(JWTClaimsSet claims) throws BadJWTException {
        if (claims.getIssueTime() == null || isFuture(claims.getIssueTime().getTime())) {
            throw new BadJWTException("its claim iat is missing, or in the future");
        }
        return claims.getIssueTime().getTime();
    }

    private boolean isFuture(long ms) {
        return ms > clock.getAsLong() + settings.clockSkew().toMillis();
    }

    @Override
    public void close() {
        keys.close();
    }
}

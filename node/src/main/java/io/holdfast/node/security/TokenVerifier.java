package io.holdfast.node.security;

import com.google.common.base.CharMatcher;
import com.google.common.util.concurrent.RateLimiter;
import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.jwk.source.JWKSource;
import com.nimbusds.jose.proc.BadJOSEException;
import com.nimbusds.jose.proc.JWSVerificationKeySelector;
import com.nimbusds.jose.proc.SecurityContext;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import com.nimbusds.jwt.proc.BadJWTException;
import com.nimbusds.jwt.proc.DefaultJWTClaimsVerifier;
import com.nimbusds.jwt.proc.DefaultJWTProcessor;
import io.holdfast.node.config.NodeConfig.Tokens;
import io.holdfast.record.Truncation;
import java.io.Closeable;
import java.text.ParseException;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks JSON Web Tokens (RFC 7519) that an identity provider has signed: its signature by one of the provider's public keys, issuer,
 * audience and expiry. Thread-safe.
 */
public final class TokenVerifier implements Closeable {
    private static final Logger LOG = LoggerFactory.getLogger(TokenVerifier.class);
    private static final String GOOGLE = "https://accounts.google.com";
    /** Of access and ID tokens (RFC 7519, RFC 9068). Providers sign other types too, such as logout+jwt, which are no logins. */
    private static final Pattern TYPES =
            Pattern.compile("(application/)?(jwt|at\\+jwt|jose)", Pattern.CASE_INSENSITIVE);
    /** The clock of the provider may be ahead of this node's. */
    private static final long CLOCKS_APART_MS = 1000L * DefaultJWTClaimsVerifier.DEFAULT_MAX_CLOCK_SKEW_SECONDS;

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

    private final Tokens settings;
    private final DefaultJWTProcessor<SecurityContext> processor = new DefaultJWTProcessor<>();
    private final ProviderKeys keys;
    private final RateLimiter logged = RateLimiter.create(0.1);

    public TokenVerifier(Tokens settings) {
        this(settings, System::nanoTime);
    }

    TokenVerifier(Tokens settings, LongSupplier nanos) {
        this.settings = settings;
        this.keys = new ProviderKeys(settings.keys(), nanos);
        JWKSource<SecurityContext> source = (selector, context) -> selector.select(keys.current());
        processor.setJWSKeySelector(new JWSVerificationKeySelector<>(ALGORITHMS, source));
        processor.setJWSTypeVerifier((type, context) -> {
            if (type != null && !TYPES.matcher(type.getType()).matches()) {
                throw new BadJWTException("its type is not that of an access token");
            }
        });
        processor.setJWTClaimsSetVerifier(
                new DefaultJWTClaimsVerifier<>(settings.audience(), null, Set.of("exp", settings.userClaim())));
    }

    /** The user that a token was issued for, and until when the token is valid. */
    record Holder(String user, long expiresMs) {}

    /**
     * Null if the token is not valid.
     *
     * @throws io.holdfast.consensus.Refusal OVERLOADED if the token has an unknown key, and the provider is slow
     */
    @Nullable
    Holder holderOf(String token) {
        try {
            JWTClaimsSet claims = verified(SignedJWT.parse(token));
            String user = claims.getStringClaim(settings.userClaim());
            if (user == null || user.isEmpty()) {
                throw new BadJWTException("it names no user");
            }
            // With some providers, people can enter any address.
            if (settings.userClaim().equals("email")
                    && String.valueOf(claims.getClaim("email_verified")).equals("false")) {
                throw new BadJWTException("its email address is not verified");
            }
            return new Holder(
                    settings.userPrefix() + user, claims.getExpirationTime().getTime() + CLOCKS_APART_MS);
        } catch (ParseException | BadJOSEException | JOSEException e) {
            if (logged.tryAcquire()) {
                String cause = CharMatcher.javaIsoControl().removeFrom(String.valueOf(e.getMessage()));
                LOG.info("refused a token: {}", Truncation.abbreviate(cause, 200));
            }
            return null;
        }
    }

    private JWTClaimsSet verified(SignedJWT token) throws ParseException, BadJOSEException, JOSEException {
        String issuer = token.getJWTClaimsSet().getIssuer();
        // Google documents both forms of its name.
        if (!settings.issuer().equals(issuer)
                && !(settings.issuer().equals(GOOGLE) && GOOGLE.equals("https://" + issuer))) {
            throw new BadJWTException("its issuer is not " + settings.issuer() + " but " + issuer);
        }
        try {
            return processor.process(token, null);
        } catch (BadJWTException wrongClaims) {
            throw wrongClaims;
        } catch (BadJOSEException unknownKey) {
            keys.readForUnknownKey();
            return processor.process(token, null);
        }
    }

    @Override
    public void close() {
        keys.close();
    }
}

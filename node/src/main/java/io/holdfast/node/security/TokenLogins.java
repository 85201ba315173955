package io.holdfast.node.security;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.common.hash.HashCode;
import com.google.common.hash.Hashing;
import com.google.common.util.concurrent.RateLimiter;
import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.proc.BadJOSEException;
import com.nimbusds.jwt.SignedJWT;
import com.nimbusds.jwt.proc.BadJWTException;
import io.holdfast.consensus.Refusal;
import io.holdfast.node.config.TokenIssuer;
import io.holdfast.node.metadata.ClusterState;
import io.holdfast.node.metadata.MetadataClient;
import io.holdfast.node.request.Caller;
import io.holdfast.node.request.Principal;
import io.holdfast.record.Truncation;
import io.holdfast.text.Printable;
import io.holdfast.v1.ErrorReason;
import java.io.Closeable;
import java.text.ParseException;
import java.time.Duration;
import java.util.List;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs clients in with the tokens of identity providers. Any thread; a login can wait for up to some seconds. */
public final class TokenLogins implements Closeable {
    /**
     * Each port takes a login of this size. So a token fits in Base64 too, and one of twice its limit gets a refusal that names the cause.
     */
    public static final int LOGIN_BYTES_MAX = 32 << 10;

    private static final int TOKEN_CHARACTERS_MAX = 15_000;

    private static final Logger LOG = LoggerFactory.getLogger(TokenLogins.class);
    private static final int REMEMBERED_BYTES = 8 << 20;
    private static final Duration REMEMBERED_FOR = Duration.ofMinutes(10);
    private static final int CAUSE_CHARACTERS_MAX = 200;

    private final List<TokenVerifier> verifiers;
    private final ClusterState state;
    private final ProviderUsers users;
    private final LongSupplier clock;
    private final RateLimiter logged = RateLimiter.create(0.1);
    /** Each call of gRPC and HTTP has the token again. By its hash. */
    private final Cache<HashCode, Remembered> remembered = CacheBuilder.newBuilder()
            .maximumWeight(REMEMBERED_BYTES)
            .<HashCode, Remembered>weigher((hash, one) -> one.bytes)
            .expireAfterAccess(REMEMBERED_FOR)
            .build();

    private record Remembered(TokenVerifier verifier, ProviderUsers.Claim claim, int bytes) {}

    /** @param clock milliseconds since 1970 */
    public TokenLogins(List<TokenIssuer> issuers, ClusterState state, MetadataClient metadata, LongSupplier clock) {
        LoginWait wait = new LoginWait();
        this.verifiers = issuers.stream()
                .map(issuer -> new TokenVerifier(issuer, clock, System::nanoTime, wait))
                .toList();
        this.state = state;
        this.users = new ProviderUsers(state, metadata, wait);
        this.clock = clock;
    }

    /** @throws Refusal UNAUTHENTICATED with the cause if the token is not valid; another reason if the login may succeed later */
    Caller logIn(String token) {
        HashCode hash = Hashing.sha256().hashString(token, UTF_8);
        Remembered known = remembered.getIfPresent(hash);
        if (known == null || !known.verifier.isStillValid(known.claim.token())) {
            known = verify(token);
            remembered.put(hash, known);
        }
        VerifiedToken valid = known.claim.token();
        if (!valid.issuer().rolesClaim().isEmpty()) {
            users.follow(known.claim);
        }
        String refusal = refusal(valid);
        if (refusal != null) {
            state.checkLoaded();
            throw Refusal.of(ErrorReason.ERROR_REASON_UNAUTHENTICATED, refusal);
        }
        return new Caller(
                Principal.ofUser(valid.user()),
                () -> clock.getAsLong() < valid.expiresMs() && refusal(valid) == null,
                valid.expiresMs());
    }

    private @Nullable String refusal(VerifiedToken token) {
        return TokenUsers.refusal(token.issuer(), token.user(), state.image().users());
    }

    private Remembered verify(String token) {
        try {
            if (token.length() > TOKEN_CHARACTERS_MAX) {
                throw new BadJWTException("it has more than " + TOKEN_CHARACTERS_MAX + " characters");
            }
            SignedJWT parsed = parse(token);
            String issuer = parsed.getJWTClaimsSet().getIssuer();
            for (TokenVerifier verifier : verifiers) {
                if (verifier.isIssuer(issuer)) {
                    return new Remembered(verifier, new ProviderUsers.Claim(verifier.verify(parsed)), token.length());
                }
            }
            throw new BadJWTException("security.tokens does not name its issuer " + issuer);
        } catch (ParseException | BadJOSEException | JOSEException e) {
            String cause = Printable.of(Truncation.abbreviate(String.valueOf(e.getMessage()), CAUSE_CHARACTERS_MAX));
            if (logged.tryAcquire()) {
                LOG.info("refused a token: {}", cause);
            }
            throw Refusal.of(
                    ErrorReason.ERROR_REASON_UNAUTHENTICATED,
                    "check the credentials: the API key or token is wrong, or has expired: " + cause);
        }
    }

    /** The messages of the parser can quote the secret. */
    private static SignedJWT parse(String token) throws BadJWTException {
        try {
            SignedJWT parsed = SignedJWT.parse(token);
            parsed.getJWTClaimsSet();
            return parsed;
        } catch (ParseException | RuntimeException e) {
            throw new BadJWTException("it is no signed JSON Web Token");
        }
    }

    @Override
    public void close() {
        verifiers.forEach(TokenVerifier::close);
    }
}

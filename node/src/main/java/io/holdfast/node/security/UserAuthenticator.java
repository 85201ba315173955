package io.holdfast.node.security;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.common.hash.HashCode;
import com.google.common.hash.Hashing;
import io.holdfast.consensus.Refusal;
import io.holdfast.internal.v1.ScramCredential;
import io.holdfast.internal.v1.UserRow;
import io.holdfast.node.metadata.ClusterState;
import io.holdfast.node.request.Authenticator;
import io.holdfast.node.request.Caller;
import io.holdfast.node.request.Principal;
import io.holdfast.node.tls.CertificateNames;
import io.holdfast.v1.ErrorReason;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Semaphore;
import java.util.function.LongSupplier;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/**
 * Identifies clients by a password ({@code authorization: Basic}), an API key or a token of an identity provider
 * ({@code authorization: Bearer}), or else by their certificate. Any thread.
 */
public final class UserAuthenticator implements Authenticator {
    private static final String BASIC = "Basic ";
    private static final String BEARER = "Bearer ";
    private static final int REMEMBERED = 10_000;
    private static final Duration REMEMBERED_FOR = Duration.ofMinutes(10);
    /** Passwords that are checked at the same time. The low limit prevents guessing from using up the processors. */
    private static final int CHECKS_MAX = 1;

    private static final String WRONG_PASSWORD = "the user or the password is wrong";
    private static final Duration CHECK_AGAIN = Duration.ofMillis(100);

    private final ClusterState state;
    private final @Nullable TokenLogins tokens;
    private final @Nullable Sessions sessions;
    private final boolean acceptsPlaintext;
    private final LongSupplier clock;
    private final WrongPasswords wrongPasswords;
    private final Semaphore checks = new Semaphore(CHECKS_MAX);
    /** Users whose password was recently checked successfully, by the hash of the header. */
    private final Cache<HashCode, UserRow> right = CacheBuilder.newBuilder()
            .maximumSize(REMEMBERED)
            .expireAfterAccess(REMEMBERED_FOR)
            .build();
    /**
     * Versions of users for which a password was recently wrong, by the hash of the address and the header. A client that repeats an old
     * password does not guess, so it is neither checked nor counted again.
     */
    private final Cache<HashCode, Long> wrong = CacheBuilder.newBuilder()
            .maximumSize(REMEMBERED)
            .expireAfterAccess(REMEMBERED_FOR)
            .build();

    /**
     * @param tokens null to refuse the tokens of identity providers
     * @param sessions null if connections are not encrypted
     * @param acceptsPlaintext whether credentials also count on connections that are not encrypted
     * @param clock milliseconds since 1970
     */
    public UserAuthenticator(
            ClusterState state,
            @Nullable TokenLogins tokens,
            @Nullable Sessions sessions,
            boolean acceptsPlaintext,
            LongSupplier clock) {
        this.state = state;
        this.tokens = tokens;
        this.sessions = sessions;
        this.acceptsPlaintext = acceptsPlaintext;
        this.clock = clock;
        this.wrongPasswords = new WrongPasswords(clock);
    }

    /** Counts the wrong passwords of all protocols. */
    public WrongPasswords wrongPasswords() {
        return wrongPasswords;
    }

    /**
     * What a client needs to prove by SCRAM (RFC 5802) that it knows the password of a user. Does not show whether the user exists.
     *
     * @param user null if there is none with this name
     * @param mechanism such as {@code SCRAM-SHA-256}
     */
    public ScramCredential scramCredential(String name, @Nullable UserRow user, String mechanism) {
        return Passwords.credential(state.image().users().secret(), name, user, mechanism);
    }

    @Override
    public Caller authenticate(String from, @Nullable String authorization, @Nullable SSLSession tls) {
        if (authorization == null || !checksCredentials(tls)) {
            return tls == null ? Caller.ANONYMOUS : byCertificate(holderOf(tls));
        }
        if (hasScheme(authorization, BASIC)) {
            return byPassword(from, authorization);
        }
        if (hasScheme(authorization, BEARER)) {
            String secret = bearerOf(authorization);
            ApiKeys.Match match = findKey(secret);
            if (match != null) {
                long expiresMs = match.key().getExpiresMs();
                return new Caller(
                        Principal.ofUser(match.user().getName()),
                        () -> findKey(secret) != null,
                        expiresMs == 0 ? Caller.NEVER : expiresMs);
            }
            if (sessions != null && secret.startsWith(Sessions.PREFIX)) {
                return bySession(sessions, secret);
            }
            if (tokens != null && !secret.startsWith(ApiKeys.PREFIX)) {
                return tokens.logIn(secret);
            }
            throw wrong("the API key or token is wrong, or has expired");
        }
        throw wrong("the authorization must begin with 'Basic ' or 'Bearer '");
    }

    /** @param tls null if the connection is not encrypted */
    public boolean checksCredentials(@Nullable SSLSession tls) {
        return tls != null || acceptsPlaintext;
    }

    public boolean mustHash(String authorization) {
        return hasScheme(authorization, BASIC) && remembered(authorization) == null;
    }

    public boolean mayAskProvider(String authorization) {
        if (tokens == null || !hasScheme(authorization, BEARER)) {
            return false;
        }
        String secret = bearerOf(authorization);
        return !secret.startsWith(ApiKeys.PREFIX) && !secret.startsWith(Sessions.PREFIX);
    }

    private static String bearerOf(String authorization) {
        return authorization.substring(BEARER.length()).strip();
    }

    /** The case of a scheme has no meaning (RFC 9110, 11.1). */
    private static boolean hasScheme(String authorization, String scheme) {
        return authorization.regionMatches(true, 0, scheme, 0, scheme.length());
    }

    private ApiKeys.@Nullable Match findKey(String secret) {
        return ApiKeys.find(secret, state.image().users(), clock.getAsLong());
    }

    private Caller bySession(Sessions sessions, String token) {
        String user = sessions.userOf(token);
        if (user == null) {
            state.checkLoaded();
            throw Refusal.of(ErrorReason.ERROR_REASON_UNAUTHENTICATED, "log in again: the session has ended");
        }
        return new Caller(Principal.ofUser(user), () -> sessions.userOf(token) != null);
    }

    private Refusal wrong(String why) {
        state.checkLoaded();
        return Refusal.of(ErrorReason.ERROR_REASON_UNAUTHENTICATED, "check the credentials: " + why);
    }

    /** The roles of a provider's user end with its groups, which a certificate would outlast. */
    private Caller byCertificate(Principal holder) {
        return holder.kind() != Principal.Kind.USER
                ? Caller.proven(holder)
                : new Caller(holder, () -> {
                    UserRow user = state.image().users().get(holder.name());
                    return user == null || user.getIssuer().isEmpty();
                });
    }

    private static Principal holderOf(SSLSession tls) {
        try {
            if (tls.getPeerCertificates()[0] instanceof X509Certificate certificate) {
                String name = CertificateNames.user(certificate);
                return CertificateNames.isNode(certificate)
                        ? new Principal(Principal.Kind.NODE, name)
                        : name.isEmpty() ? Principal.ANONYMOUS : Principal.ofUser(name);
            }
            return Principal.ANONYMOUS;
        } catch (SSLPeerUnverifiedException e) { // the client has no certificate
            return Principal.ANONYMOUS;
        }
    }

    /** The user for whom this password was recently right; null if there is none, or the user has changed. */
    private @Nullable UserRow remembered(String authorization) {
        UserRow known = right.getIfPresent(hash(authorization));
        if (known == null) {
            return null;
        }
        UserRow user = state.image().users().get(known.getName());
        return user != null && user.getVersion() == known.getVersion() ? user : null;
    }

    private static HashCode hash(String text) {
        return Hashing.sha256().hashString(text, UTF_8);
    }

    private Caller byPassword(String from, String authorization) {
        UserRow known = remembered(authorization);
        if (known != null) {
            return Caller.withPassword(known, state);
        }
        String name;
        String password;
        try {
            String pair = new String(
                    Base64.getDecoder()
                            .decode(authorization.substring(BASIC.length()).strip()),
                    UTF_8);
            int colon = pair.indexOf(':');
            name = pair.substring(0, Math.max(0, colon));
            password = pair.substring(colon + 1);
        } catch (IllegalArgumentException e) {
            throw wrong("'Basic ' must be followed by USER:PASSWORD in Base64");
        }
        UserRow user = state.image().users().get(name);
        HashCode attempt = hash(from + " " + authorization);
        long version = user == null ? 0 : user.getVersion();
        if (Objects.equals(wrong.getIfPresent(attempt), version)) {
            throw wrong(WRONG_PASSWORD);
        }
        wrongPasswords.check(from, name);
        if (!checks.tryAcquire()) {
            throw Refusal.later(
                    ErrorReason.ERROR_REASON_OVERLOADED,
                    "try again in a moment: the node checks other passwords",
                    CHECK_AGAIN);
        }
        try {
            // Also checks a password for an unknown user, so that the response time does not reveal which users exist.
            boolean isRight = Passwords.matches(password, user == null ? List.of() : user.getCredentialsList());
            if (!isRight || user == null) {
                wrongPasswords.wrong(from, name);
                wrong.put(attempt, version);
                throw wrong(WRONG_PASSWORD);
            }
        } finally {
            checks.release();
        }
        wrongPasswords.right(from, name);
        right.put(hash(authorization), user);
        return Caller.withPassword(user, state);
    }
}

package io.holdfast.node.gateway.kafka;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.base.Splitter;
import com.google.common.primitives.Ints;
import io.holdfast.consensus.FutureFailures;
import io.holdfast.consensus.Refusal;
import io.holdfast.node.gateway.ConnectionLogin;
import io.holdfast.node.gateway.Logins;
import io.holdfast.node.gateway.kafka.wire.KafkaErrors;
import io.holdfast.v1.ErrorReason;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import javax.security.sasl.SaslException;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslAuthenticateResponseData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.message.SaslHandshakeResponseData;
import org.apache.kafka.common.security.scram.ScramCredential;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;
import org.jspecify.annotations.Nullable;

/** Authenticates the client of a connection by SASL: PLAIN (RFC 4616), SCRAM (RFC 5802) or OAUTHBEARER (RFC 7628). A client logs in again before its login expires (KIP-368). One thread at a time. */
final class KafkaSasl {
    private static final String PLAIN = "PLAIN";
    private static final String OAUTHBEARER = "OAUTHBEARER";
    private static final String AUTH = "auth=";
    private static final String BEARER = "Bearer ";

    private static final List<String> MECHANISMS = List.of(
            ScramMechanism.SCRAM_SHA_512.mechanismName(),
            ScramMechanism.SCRAM_SHA_256.mechanismName(),
            PLAIN,
            OAUTHBEARER);

    private final ConnectionLogin login;
    private final Executor executor;
    private String chosen = PLAIN;
    /** Null unless SCRAM waits for the client's last message. */
    private @Nullable ScramExchange exchange;
    /** After a handshake of version 0, the messages of the login come without Kafka's headers. */
    private volatile boolean expectsBareMessage;
    /** Of the user that the first message of SCRAM names. */
    private Logins.@Nullable StoredPassword password;

    KafkaSasl(ConnectionLogin login, Executor executor) {
        this.executor = executor;
        this.login = login;
    }

    SaslHandshakeResponseData handshake(SaslHandshakeRequestData request, short version) {
        SaslHandshakeResponseData response = new SaslHandshakeResponseData().setMechanisms(MECHANISMS);
        String mechanism = request.mechanism();
        if (!MECHANISMS.contains(mechanism)) {
            return response.setErrorCode(KafkaErrors.UNSUPPORTED_SASL_MECHANISM);
        }
        exchange = null;
        chosen = mechanism;
        expectsBareMessage = version == 0;
        return response;
    }

    /** Whether the next frame is for {@link #authenticateBare}, and not a request. */
    boolean expectsBareMessage() {
        return expectsBareMessage;
    }

    /**
     * The answer to a message without headers, with its length. Such an answer has no place for an error, so the connection closes if the
     * login fails.
     */
    CompletableFuture<ByteBuf> authenticateBare(byte[] message) {
        return next(message).thenApply(answer -> {
            expectsBareMessage = exchange != null;
            return Unpooled.wrappedBuffer(Ints.toByteArray(answer.length), answer);
        });
    }

    private ScramCredential credential(String asked, String mechanism) {
        Logins.StoredPassword stored = login.storedPassword(asked, mechanism);
        password = stored;
        return new ScramCredential(
                stored.salt().toByteArray(),
                stored.storedKey().toByteArray(),
                stored.serverKey().toByteArray(),
                stored.iterations());
    }

    /** Fails if the client may succeed later. That closes the connection, so it tries again; after an answer, it gives up. */
    CompletableFuture<SaslAuthenticateResponseData> authenticate(SaslAuthenticateRequestData request) {
        return next(request.authBytes()).handle((answer, failure) -> {
            if (failure == null) {
                Duration lifetime = exchange == null ? login.lifetime() : null;
                return new SaslAuthenticateResponseData()
                        .setAuthBytes(answer)
                        .setSessionLifetimeMs(lifetime == null ? 0 : lifetime.toMillis());
            }
            if (FutureFailures.of(failure) instanceof Refusal refusal
                    && refusal.reason() == ErrorReason.ERROR_REASON_UNAUTHENTICATED) {
                return new SaslAuthenticateResponseData()
                        .setErrorCode(KafkaErrors.SASL_AUTHENTICATION_FAILED)
                        .setErrorMessage(refusal.message());
            }
            throw new CompletionException(FutureFailures.of(failure));
        });
    }

    private CompletableFuture<byte[]> next(byte[] message) {
        return FutureFailures.caught(() -> {
            try {
                return switch (chosen) {
                    case PLAIN -> logIn(plain(message));
                    case OAUTHBEARER -> logIn(bearer(message));
                    default -> CompletableFuture.completedFuture(scram(message));
                };
            } catch (SaslException | SaslAuthenticationException e) {
                throw login.unreadable();
            }
        });
    }

    private CompletableFuture<byte[]> logIn(String authorization) {
        return login.by(authorization, executor).thenApply(ok -> new byte[0]);
    }

    private byte[] scram(byte[] message) throws SaslException {
        ScramExchange begun = exchange;
        exchange = null; // a challenge is good for one proof
        if (begun == null) {
            exchange = ScramExchange.begin(
                    ScramMechanism.forMechanismName(chosen), message, name -> credential(name, chosen));
            return exchange.challenge().toBytes();
        }
        return login.byProof(Objects.requireNonNull(password), () -> begun.finish(message));
    }

    /** An identity that is ignored, the user and the password, with a zero before each of the two. */
    private static String plain(byte[] said) throws SaslException {
        String[] parts = new String(said, UTF_8).split("\0", -1);
        if (parts.length != 3) {
            throw new SaslException("this is not PLAIN");
        }
        return Logins.basic(parts[1], parts[2]);
    }

    /** A header with an identity that is ignored, and pairs that each end with the byte 1. Kafka's own parser recurses for each pair. */
    private static String bearer(byte[] said) {
        return Splitter.on('\1')
                .splitToStream(new String(said, UTF_8))
                .skip(1)
                .filter(pair -> pair.startsWith(AUTH))
                .map(pair -> pair.substring(AUTH.length()))
                .filter(value -> value.regionMatches(true, 0, BEARER, 0, BEARER.length()))
                .findFirst()
                .orElseThrow(() -> Refusal.of(
                        ErrorReason.ERROR_REASON_UNAUTHENTICATED, "send 'auth=Bearer TOKEN', as RFC 7628 describes"));
    }
}

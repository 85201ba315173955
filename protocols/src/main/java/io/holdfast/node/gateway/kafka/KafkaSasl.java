package io.holdfast.node.gateway.kafka;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.primitives.Ints;
import io.holdfast.consensus.Refusal;
import io.holdfast.node.gateway.ConnectionLogin;
import io.holdfast.node.gateway.Logins;
import io.holdfast.node.gateway.kafka.wire.KafkaErrors;
import io.holdfast.v1.ErrorReason;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.List;
import java.util.Objects;
import javax.security.sasl.SaslException;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslAuthenticateResponseData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.message.SaslHandshakeResponseData;
import org.apache.kafka.common.security.scram.ScramCredential;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;
import org.jspecify.annotations.Nullable;

/** Authenticates the client of a connection by SASL: PLAIN (RFC 4616) or SCRAM (RFC 5802). One thread at a time. */
final class KafkaSasl {
    private static final String PLAIN = "PLAIN";
    private static final List<String> MECHANISMS =
            List.of(ScramMechanism.SCRAM_SHA_512.mechanismName(), ScramMechanism.SCRAM_SHA_256.mechanismName(), PLAIN);

    private final ConnectionLogin login;
    /** Null unless the client has chosen SCRAM. */
    private @Nullable ScramMechanism scram;
    /** Null unless SCRAM waits for the client's last message. */
    private @Nullable ScramExchange exchange;
    /** After a handshake of version 0, the messages of the login come without Kafka's headers. */
    private volatile boolean expectsBareMessage;
    /** Of the user that the first message of SCRAM names. */
    private Logins.@Nullable StoredPassword password;

    KafkaSasl(ConnectionLogin login) {
        this.login = login;
    }

    SaslHandshakeResponseData handshake(SaslHandshakeRequestData request, short version) {
        SaslHandshakeResponseData response = new SaslHandshakeResponseData().setMechanisms(MECHANISMS);
        String mechanism = request.mechanism();
        if (!MECHANISMS.contains(mechanism)) {
            return response.setErrorCode(KafkaErrors.UNSUPPORTED_SASL_MECHANISM);
        }
        exchange = null;
        scram = mechanism.equals(PLAIN) ? null : ScramMechanism.forMechanismName(mechanism);
        expectsBareMessage = version == 0;
        return response;
    }

    /** Whether the next frame is for {@link #authenticateBare}, and not a request. */
    boolean expectsBareMessage() {
        return expectsBareMessage;
    }

    /**
     * Returns the answer to a message without headers, with its length.
     *
     * @throws Refusal if the login fails. Such an answer has no place for an error, so the connection closes
     */
    ByteBuf authenticateBare(byte[] message) {
        byte[] answer = next(message);
        expectsBareMessage = exchange != null;
        return Unpooled.wrappedBuffer(Ints.toByteArray(answer.length), answer);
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

    /** @throws Refusal if the client may succeed later. That closes the connection, so it tries again; after an answer, it gives up */
    SaslAuthenticateResponseData authenticate(SaslAuthenticateRequestData request) {
        try {
            return new SaslAuthenticateResponseData().setAuthBytes(next(request.authBytes()));
        } catch (Refusal e) {
            if (e.reason() != ErrorReason.ERROR_REASON_UNAUTHENTICATED) {
                throw e;
            }
            return new SaslAuthenticateResponseData()
                    .setErrorCode(KafkaErrors.SASL_AUTHENTICATION_FAILED)
                    .setErrorMessage(e.message());
        }
    }

    private byte[] next(byte[] message) {
        ScramMechanism mechanism = scram;
        ScramExchange begun = exchange;
        exchange = null; // a challenge is good for one proof
        try {
            if (mechanism == null) {
                plain(message);
                return new byte[0];
            }
            if (begun == null) {
                exchange = ScramExchange.begin(mechanism, message, name -> credential(name, mechanism.mechanismName()));
                return exchange.challenge().toBytes();
            }
        } catch (SaslException | SaslAuthenticationException e) {
            throw login.unreadable();
        }
        return login.byProof(Objects.requireNonNull(password), () -> begun.finish(message));
    }

    /** An identity that is ignored, the user and the password, with a zero before each of the two. */
    private void plain(byte[] said) throws SaslException {
        String[] parts = new String(said, UTF_8).split("\0", -1);
        if (parts.length != 3) {
            throw new SaslException("this is not PLAIN");
        }
        login.by(Logins.basic(parts[1], parts[2]));
    }
}

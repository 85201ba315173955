package io.holdfast.node.gateway.kafka;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.holdfast.consensus.Refusal;
import io.holdfast.internal.v1.UserRow;
import io.holdfast.node.gateway.kafka.wire.KafkaErrors;
import io.holdfast.node.metadata.ClusterState;
import io.holdfast.node.request.Caller;
import io.holdfast.node.security.UserAuthenticator;
import io.holdfast.node.security.WrongPasswords;
import io.holdfast.v1.ErrorReason;
import java.security.NoSuchAlgorithmException;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import javax.security.auth.callback.Callback;
import javax.security.auth.callback.NameCallback;
import javax.security.sasl.SaslException;
import javax.security.sasl.SaslServer;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslAuthenticateResponseData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.message.SaslHandshakeResponseData;
import org.apache.kafka.common.security.scram.ScramCredential;
import org.apache.kafka.common.security.scram.ScramCredentialCallback;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;
import org.apache.kafka.common.security.scram.internals.ScramSaslServer;
import org.jspecify.annotations.Nullable;

/** Authenticates the client of a connection by SASL: PLAIN (RFC 4616) or SCRAM (RFC 5802). One thread at a time. */
final class KafkaSasl {
    private static final String PLAIN = "PLAIN";
    private static final List<String> MECHANISMS =
            List.of(ScramMechanism.SCRAM_SHA_512.mechanismName(), ScramMechanism.SCRAM_SHA_256.mechanismName(), PLAIN);

    private final ClusterState state;
    private final UserAuthenticator authenticator;
    private final WrongPasswords wrongPasswords;
    private final KafkaConnection connection;
    /** Null until the client has chosen SCRAM. */
    private @Nullable SaslServer scram;
    /** Name of the user whose password SCRAM checks; null before the first message. */
    private @Nullable String name;
    /** Null if there is no user with this name. */
    private @Nullable UserRow user;

    KafkaSasl(ClusterState state, UserAuthenticator authenticator, KafkaConnection connection) {
        this.state = state;
        this.authenticator = authenticator;
        this.wrongPasswords = authenticator.wrongPasswords();
        this.connection = connection;
    }

    SaslHandshakeResponseData handshake(SaslHandshakeRequestData request) {
        SaslHandshakeResponseData response = new SaslHandshakeResponseData().setMechanisms(MECHANISMS);
        String mechanism = request.mechanism();
        if (!MECHANISMS.contains(mechanism)) {
            return response.setErrorCode(KafkaErrors.UNSUPPORTED_SASL_MECHANISM);
        }
        name = null;
        scram = mechanism.equals(PLAIN) ? null : scram(ScramMechanism.forMechanismName(mechanism));
        return response;
    }

    private SaslServer scram(ScramMechanism mechanism) {
        try {
            return new ScramSaslServer(mechanism, Map.of(), questions -> {
                String name = "";
                for (Callback question : questions) {
                    if (question instanceof NameCallback named) {
                        name = named.getDefaultName();
                    } else if (question instanceof ScramCredentialCallback credential) {
                        credential.scramCredential(credential(name, mechanism.mechanismName()));
                    }
                }
            });
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java runtime has " + mechanism.mechanismName(), e);
        }
    }

    private ScramCredential credential(String asked, String mechanism) {
        name = asked;
        user = state.image().users().get(asked);
        var stored = authenticator.scramCredential(asked, user, mechanism);
        return new ScramCredential(
                stored.getSalt().toByteArray(),
                stored.getStoredKey().toByteArray(),
                stored.getServerKey().toByteArray(),
                stored.getIterations());
    }

    /** @throws Refusal if the node cannot check the password now */
    SaslAuthenticateResponseData authenticate(SaslAuthenticateRequestData request) {
        SaslServer exchange = scram;
        try {
            if (exchange == null) {
                plain(request.authBytes());
                return new SaslAuthenticateResponseData();
            }
            String claimed = name;
            if (claimed != null) { // the first message has no password
                wrongPasswords.check(connection.address(), claimed);
            }
            byte[] answer = exchange.evaluateResponse(request.authBytes());
            if (exchange.isComplete()) {
                wrongPasswords.right(connection.address(), Objects.requireNonNull(claimed));
                connection.become(Caller.withPassword(Objects.requireNonNull(user), state));
            }
            return new SaslAuthenticateResponseData().setAuthBytes(answer);
        } catch (Refusal e) {
            if (e.reason() == ErrorReason.ERROR_REASON_OVERLOADED) {
                throw e; // closes the connection, so that the client tries again. After an answer, it gives up
            }
            return refused(e.message());
        } catch (SaslException | SaslAuthenticationException e) {
            wrongPasswords.wrong(connection.address(), name == null ? "" : name);
            return refused("check the user and the password");
        }
    }

    private static SaslAuthenticateResponseData refused(String reason) {
        return new SaslAuthenticateResponseData()
                .setErrorCode(KafkaErrors.SASL_AUTHENTICATION_FAILED)
                .setErrorMessage(reason);
    }

    /** An identity that is ignored, the user and the password, with a zero before each of the two. */
    private void plain(byte[] said) throws SaslException {
        String[] parts = new String(said, UTF_8).split("\0", -1);
        if (parts.length != 3) {
            throw new SaslException("this is not PLAIN");
        }
        String pair = parts[1] + ":" + parts[2];
        connection.authenticate("Basic " + Base64.getEncoder().encodeToString(pair.getBytes(UTF_8)));
    }
}

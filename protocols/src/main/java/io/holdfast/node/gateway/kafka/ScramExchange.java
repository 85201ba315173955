package io.holdfast.node.gateway.kafka;

import java.security.InvalidKeyException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Map;
import java.util.function.Function;
import javax.security.auth.callback.Callback;
import javax.security.auth.callback.NameCallback;
import javax.security.sasl.SaslException;
import org.apache.kafka.common.security.scram.ScramCredential;
import org.apache.kafka.common.security.scram.ScramCredentialCallback;
import org.apache.kafka.common.security.scram.internals.ScramFormatter;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;
import org.apache.kafka.common.security.scram.internals.ScramMessages.ClientFinalMessage;
import org.apache.kafka.common.security.scram.internals.ScramMessages.ClientFirstMessage;
import org.apache.kafka.common.security.scram.internals.ScramMessages.ServerFinalMessage;
import org.apache.kafka.common.security.scram.internals.ScramMessages.ServerFirstMessage;
import org.apache.kafka.common.security.scram.internals.ScramSaslServer;
import org.jspecify.annotations.Nullable;

/**
 * One Kafka login by SCRAM (RFC 5802), after the client's first message. Immutable.
 *
 * <p>librdkafka before 2.6.1 puts its own nonce once more before the nonce of its last message. Kafka's class refuses that, so the last
 * step is here. The proof still covers the fresh nonce of the server, so it cannot be replayed.
 */
record ScramExchange(
        ScramFormatter formatter,
        String user,
        ScramCredential stored,
        ClientFirstMessage first,
        ServerFirstMessage challenge) {

    /** Asks for the stored credential of the user that a first message names. */
    private static final class Lookup {
        private String user = "";
        private @Nullable ScramCredential stored;
    }

    /** @param credentials by the name of the user */
    static ScramExchange begin(ScramMechanism mechanism, byte[] first, Function<String, ScramCredential> credentials)
            throws SaslException {
        Lookup lookup = new Lookup();
        try {
            byte[] challenge = new ScramSaslServer(mechanism, Map.of(), questions -> {
                        for (Callback question : questions) {
                            if (question instanceof NameCallback named) {
                                lookup.user = named.getDefaultName();
                            } else if (question instanceof ScramCredentialCallback credential) {
                                lookup.stored = credentials.apply(lookup.user);
                                credential.scramCredential(lookup.stored);
                            }
                        }
                    })
                    .evaluateResponse(first);
            if (lookup.stored == null) {
                throw new SaslException("the message names no user");
            }
            return new ScramExchange(
                    new ScramFormatter(mechanism),
                    lookup.user,
                    lookup.stored,
                    new ClientFirstMessage(first),
                    new ServerFirstMessage(challenge));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java runtime has " + mechanism.mechanismName(), e);
        }
    }

    /**
     * Checks the client's last message, and returns the server's.
     *
     * @throws SaslException if it does not prove that the client knows the password
     */
    byte[] finish(byte[] message) throws SaslException {
        try {
            ClientFinalMessage last = new ClientFinalMessage(message);
            if (!last.nonce().equals(challenge.nonce()) && !last.nonce().equals(first.nonce() + challenge.nonce())) {
                throw new SaslException("the nonce is wrong");
            }
            byte[] signature = formatter.clientSignature(stored.storedKey(), first, challenge, last);
            if (!MessageDigest.isEqual(formatter.storedKey(signature, last.proof()), stored.storedKey())) {
                throw new SaslException("the proof is wrong");
            }
            return new ServerFinalMessage(null, formatter.serverSignature(stored.serverKey(), first, challenge, last))
                    .toBytes();
        } catch (InvalidKeyException | IllegalArgumentException e) {
            throw new SaslException("the proof is invalid", e);
        }
    }
}

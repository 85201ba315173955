package io.holdfast.protocols.kafka;

import io.holdfast.consensus.Refusal;
import io.holdfast.internal.v1.ScramCredential;
import io.holdfast.node.security.Passwords;

/** A password that a Kafka client has salted for one mechanism of SCRAM. Immutable. */
public final class SaltedPassword {
    final ScramCredential credential;

    /** @throws Refusal if the nodes would not have salted a password in this way */
    public SaltedPassword(String mechanism, byte[] salt, int iterations, byte[] salted) {
        credential = Passwords.ofSalted(mechanism, salt, iterations, salted);
    }
}

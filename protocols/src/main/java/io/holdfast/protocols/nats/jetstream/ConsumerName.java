package io.holdfast.protocols.nats.jetstream;

import io.holdfast.record.DeclaredNames;

/** The names that clients give to a stream and its consumer. */
record ConsumerName(String stream, String consumer) {
    String topic() {
        return DeclaredNames.ofJetStream(stream);
    }

    String group() {
        return DeclaredNames.ofJetStream(consumer);
    }

    /** As in subjects. */
    String tokens() {
        return stream + "." + consumer;
    }
}

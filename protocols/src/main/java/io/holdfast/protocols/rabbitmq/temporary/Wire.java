package io.holdfast.protocols.rabbitmq.temporary;

/** The sending half of a stream between two nodes. One call at a time. */
interface Wire<M> {
    void send(M message);

    void close();
}

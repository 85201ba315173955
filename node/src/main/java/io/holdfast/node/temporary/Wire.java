package io.holdfast.node.temporary;

/** The sending half of a stream between two nodes. One call at a time. */
interface Wire<M> {
    void send(M message);

    void close();
}

package io.holdfast.node.gateway.amqp;

/**
 * A method that a client has sent, with its message if it has one.
 *
 * @param bytes about what it has taken on the wire
 */
record Command(int channel, AmqpMethod method, Fields fields, int bytes) {
    <T extends Fields> T as(Class<T> type) {
        return type.cast(fields);
    }
}

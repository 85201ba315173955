package io.holdfast.protocols.rabbitmq.amqp;

/**
 * A method that an AMQP client has sent, with its message if it has one.
 *
 * @param bytes about the memory that its fields take
 */
record AmqpCommand(int channel, AmqpMethod method, MethodFields fields, int bytes) {
    <T extends MethodFields> T as(Class<T> type) {
        return type.cast(fields);
    }
}

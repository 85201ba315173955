package io.holdfast.protocols.rabbitmq.amqp;

import com.google.protobuf.ByteString;
import io.holdfast.node.message.BrokerMessage;
import io.holdfast.node.message.HeldMessage.Verdict;
import io.holdfast.v1.TypedValue;
import java.util.Map;

/** The fields of the AMQP methods that clients send. {@link MethodReader} says which method has which. */
sealed interface MethodFields {
    /** Of a method whose fields do not matter. */
    enum None implements MethodFields {
        NONE
    }

    record StartOk(Map<String, TypedValue> properties, String mechanism, ByteString response) implements MethodFields {}

    record TuneOk(int channelsMax, long frameBytesMax, int heartbeatSeconds) implements MethodFields {}

    record Open(String virtualHost) implements MethodFields {}

    record UpdateSecret(ByteString secret) implements MethodFields {}

    record Flow(boolean isActive) implements MethodFields {}

    record DeclareExchange(
            String name,
            String type,
            boolean isPassive,
            boolean isDurable,
            boolean isAutoDelete,
            boolean isInternal,
            boolean noWait,
            Map<String, TypedValue> arguments)
            implements MethodFields {}

    record DeleteExchange(String name, boolean ifUnused, boolean noWait) implements MethodFields {}

    /** Binds or unbinds a queue or an exchange. */
    record Bind(String destination, String source, String key, boolean noWait, Map<String, TypedValue> arguments)
            implements MethodFields {}

    record DeclareQueue(
            String name,
            boolean isPassive,
            boolean isDurable,
            boolean isExclusive,
            boolean isAutoDelete,
            boolean noWait,
            Map<String, TypedValue> arguments)
            implements MethodFields {}

    record Purge(String queue, boolean noWait) implements MethodFields {}

    record DeleteQueue(String name, boolean ifUnused, boolean ifEmpty, boolean noWait) implements MethodFields {}

    record Qos(long prefetchBytes, int prefetch, boolean isGlobal) implements MethodFields {}

    record Consume(
            String queue,
            String tag,
            boolean noAck,
            boolean isExclusive,
            boolean noWait,
            Map<String, TypedValue> arguments)
            implements MethodFields {}

    record Cancel(String tag, boolean noWait) implements MethodFields {}

    record Get(String queue, boolean noAck) implements MethodFields {}

    /** Of ack, reject and nack. */
    record Settle(long tag, boolean isMultiple, Verdict verdict) implements MethodFields {}

    record Recover(boolean requeues) implements MethodFields {}

    record SelectConfirms(boolean noWait) implements MethodFields {}

    /** Of a publish whose message has yet to arrive. */
    record Address(String exchange, String routingKey, boolean isMandatory, boolean isImmediate)
            implements MethodFields {}

    record Publish(Address address, BrokerMessage message) implements MethodFields {}

    /** Of a publish whose body is skipped. {@code bodyBytes} is unsigned. */
    record TooLarge(long bodyBytes, int bodyBytesMax) implements MethodFields {}
}

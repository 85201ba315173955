package io.holdfast.protocols.rabbitmq.amqp;

import com.google.protobuf.ByteString;
import io.holdfast.node.message.HeldMessage.Verdict;
import io.holdfast.node.message.Message;
import io.holdfast.v1.TypedValue;
import java.util.Map;

/** The fields of the methods that clients send. {@link MethodReader} says which method has which. */
sealed interface Fields {
    /** Of a method whose fields do not matter. */
    enum None implements Fields {
        NONE
    }

    record StartOk(Map<String, TypedValue> properties, String mechanism, ByteString response) implements Fields {}

    record TuneOk(int channelsMax, long frameBytesMax, int heartbeatSeconds) implements Fields {}

    record Open(String virtualHost) implements Fields {}

    record UpdateSecret(ByteString secret) implements Fields {}

    record Flow(boolean isActive) implements Fields {}

    record DeclareExchange(
            String name,
            String type,
            boolean isPassive,
            boolean isDurable,
            boolean isAutoDelete,
            boolean isInternal,
            boolean noWait,
            Map<String, TypedValue> arguments)
            implements Fields {}

    record DeleteExchange(String name, boolean ifUnused, boolean noWait) implements Fields {}

    /** Binds or unbinds a queue or an exchange. */
    record Bind(String destination, String source, String key, boolean noWait, Map<String, TypedValue> arguments)
            implements Fields {}

    record DeclareQueue(
            String name,
            boolean isPassive,
            boolean isDurable,
            boolean isExclusive,
            boolean isAutoDelete,
            boolean noWait,
            Map<String, TypedValue> arguments)
            implements Fields {}

    record Purge(String queue, boolean noWait) implements Fields {}

    record DeleteQueue(String name, boolean ifUnused, boolean ifEmpty, boolean noWait) implements Fields {}

    record Qos(long prefetchBytes, int prefetch, boolean isGlobal) implements Fields {}

    record Consume(
            String queue,
            String tag,
            boolean noAck,
            boolean isExclusive,
            boolean noWait,
            Map<String, TypedValue> arguments)
            implements Fields {}

    record Cancel(String tag, boolean noWait) implements Fields {}

    record Get(String queue, boolean noAck) implements Fields {}

    /** Of ack, reject and nack. */
    record Settle(long tag, boolean isMultiple, Verdict verdict) implements Fields {}

    record Recover(boolean requeues) implements Fields {}

    record SelectConfirms(boolean noWait) implements Fields {}

    /** Of a publish whose message has yet to arrive. */
    record Address(String exchange, String routingKey, boolean isMandatory, boolean isImmediate) implements Fields {}

    record Publish(Address address, Message message) implements Fields {}

    /** Of a publish whose body is skipped. {@code bodyBytes} is unsigned. */
    record TooLarge(long bodyBytes, int bodyBytesMax) implements Fields {}
}

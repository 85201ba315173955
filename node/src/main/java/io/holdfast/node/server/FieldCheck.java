package io.holdfast.node.server;

import com.google.common.collect.Range;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor.JavaType;
import com.google.protobuf.Duration;
import com.google.protobuf.Message;
import com.google.protobuf.Timestamp;
import com.google.protobuf.util.Durations;
import com.google.protobuf.util.Timestamps;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.holdfast.v1.TypedValue;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Refuses requests of the public API with unknown fields or invalid numbers, before an operation receives them. Otherwise a client that
 * sets a new field would rely on an effect that does not happen. A negative number in an unsigned field would count as the smallest value
 * in Java. Any thread.
 */
public final class FieldCheck implements ServerInterceptor {
    /** Fields that accept any number: one that is returned to the client unchanged, and hashes of keys, which use all 32 bits. */
    private static final Set<String> ANY_NUMBER = Set.of("correlation_id", "hash_first", "hash_last");

    /** Since 1970. */
    private static final Range<java.time.Duration> EVENT_TIMES =
            Range.closed(java.time.Duration.ofMillis(Long.MIN_VALUE), java.time.Duration.ofMillis(Long.MAX_VALUE));

    /** The fields to check in messages of a type. */
    private record Fields(
            List<FieldDescriptor> numbers, List<FieldDescriptor> choices, List<FieldDescriptor> messages) {}

    private final Map<Descriptor, Fields> known = new ConcurrentHashMap<>();

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        return new CheckedCall<>(
                call,
                next.startCall(call, headers),
                message -> message instanceof Message request ? wrong(request) : null);
    }

    /** What is wrong with a message, including the field; null if it is valid. */
    public @Nullable String wrong(Message message) {
        Map<Integer, ?> unknown = message.getUnknownFields().asMap();
        if (!unknown.isEmpty()) {
            return "upgrade the cluster, or use an older client: field "
                    + unknown.keySet().iterator().next() + " of "
                    + message.getDescriptorForType().getName() + " is unknown to this version";
        }
        Fields fields = fields(message.getDescriptorForType());
        for (FieldDescriptor field : fields.numbers) {
            if (field.isRepeated()) {
                for (Object number : (List<?>) message.getField(field)) {
                    if (isNegative(number)) {
                        return outOfRange(field, number);
                    }
                }
            } else if (isNegative(message.getField(field))) {
                return outOfRange(field, message.getField(field));
            }
        }
        for (FieldDescriptor field : fields.choices) {
            if (message.hasField(field) && message.getField(field).equals(false)) {
                return "set " + field.getName() + " to true, or leave it out";
            }
        }
        for (FieldDescriptor field : fields.messages) {
            if (field.isRepeated()) {
                for (Object one : (List<?>) message.getField(field)) {
                    String wrong = wrong(field, (Message) one);
                    if (wrong != null) {
                        return wrong;
                    }
                }
            } else if (message.hasField(field)) {
                String wrong = wrong(field, (Message) message.getField(field));
                if (wrong != null) {
                    return wrong;
                }
            }
        }
        return null;
    }

    private @Nullable String wrong(FieldDescriptor field, Message message) {
        if (message instanceof Duration duration) {
            return Durations.isValid(duration) && !Durations.isNegative(duration)
                    ? null
                    : "set " + field.getName() + " to a duration of 0 or more, not to " + duration.getSeconds()
                            + " s and " + duration.getNanos() + " ns";
        }
        if (message instanceof Timestamp time && field.getName().equals("event_time")) {
            return isMillis(time)
                    ? null
                    : "set event_time to a time whose milliseconds since 1970 fit into 64 bits, not to "
                            + time.getSeconds() + " s and " + time.getNanos() + " ns";
        }
        if (message instanceof Timestamp time) {
            return Timestamps.isValid(time)
                    ? null
                    : "set " + field.getName() + " to a time in the years 1 to 9999, not to " + time.getSeconds()
                            + " s and " + time.getNanos() + " ns";
        }
        return wrong(message);
    }

    /** Batches can have any such time, so a single record can have it too. */
    private static boolean isMillis(Timestamp time) {
        return Timestamps.isValid(0, time.getNanos())
                && EVENT_TIMES.contains(java.time.Duration.ofSeconds(time.getSeconds(), time.getNanos()));
    }

    private static boolean isNegative(Object number) {
        return ((Number) number).longValue() < 0;
    }

    private static String outOfRange(FieldDescriptor field, Object number) {
        boolean isLong = number instanceof Long;
        return "set " + field.getName() + " to a number from 0 to " + (isLong ? Long.MAX_VALUE : Integer.MAX_VALUE)
                + ", not "
                + (isLong ? Long.toUnsignedString((Long) number) : Integer.toUnsignedString((Integer) number));
    }

    private Fields fields(Descriptor type) {
        Fields there = known.get(type);
        if (there == null) {
            // A typed value is the user's data: it can be false, or use all 32 bits.
            List<FieldDescriptor> settings = type == TypedValue.getDescriptor() ? List.of() : type.getFields();
            there = new Fields(
                    settings.stream().filter(FieldCheck::isUnsigned).toList(),
                    settings.stream()
                            .filter(field ->
                                    field.getRealContainingOneof() != null && field.getJavaType() == JavaType.BOOLEAN)
                            .toList(),
                    type.getFields().stream()
                            .filter(field -> field.getJavaType() == JavaType.MESSAGE)
                            .toList());
            known.put(type, there);
        }
        return there;
    }

    private static boolean isUnsigned(FieldDescriptor field) {
        return (field.getType() == FieldDescriptor.Type.UINT32 || field.getType() == FieldDescriptor.Type.UINT64)
                && !ANY_NUMBER.contains(field.getName());
    }
}

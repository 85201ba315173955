package io.holdfast.node.message;

import com.google.protobuf.ByteString;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The properties of an AMQP or STOMP message. Each is text of up to 255 bytes, which need not be UTF-8; a number has decimal digits.
 * Immutable.
 */
public final class MessageProperties {
    private static final int COUNT = MessageProperty.values().length;

    public static final MessageProperties NONE = new Builder().build();

    private final @Nullable ByteString[] values;

    private MessageProperties(@Nullable ByteString[] values) {
        this.values = values;
    }

    public @Nullable ByteString bytes(MessageProperty property) {
        return values[property.ordinal()];
    }

    public @Nullable String text(MessageProperty property) {
        ByteString value = bytes(property);
        return value == null ? null : value.toStringUtf8();
    }

    /** @param value null removes the property */
    public MessageProperties with(MessageProperty property, @Nullable String value) {
        @Nullable ByteString[] changed = values.clone();
        changed[property.ordinal()] = value == null ? null : ByteString.copyFromUtf8(value);
        return new MessageProperties(changed);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof MessageProperties that && Arrays.equals(values, that.values);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(values);
    }

    @Override
    public String toString() {
        return Arrays.stream(MessageProperty.values())
                .filter(property -> bytes(property) != null)
                .map(property -> property.label() + "=" + text(property))
                .toList()
                .toString();
    }

    /** Collects the properties of one message. */
    public static final class Builder {
        private final @Nullable ByteString[] values = new ByteString[COUNT];

        public Builder set(MessageProperty property, ByteString value) {
            values[property.ordinal()] = value;
            return this;
        }

        public Builder set(MessageProperty property, String value) {
            return set(property, ByteString.copyFromUtf8(value));
        }

        public MessageProperties build() {
            return new MessageProperties(values.clone());
        }
    }
}

package io.holdfast.node.message;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.filter.Selector;
import io.holdfast.consensus.queue.MemberSelection;
import io.holdfast.record.HeaderNames;
import io.holdfast.record.LogRecord;
import io.holdfast.record.RecordHeader;
import io.holdfast.v1.Binding;
import io.holdfast.v1.Header;
import io.holdfast.v1.QueuedRecord;
import io.holdfast.v1.Record;
import io.holdfast.v1.TypedValue;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** A {@link Selector} for messages, whose headers have types. Two with the same text are equal. Immutable. */
public final class MessageSelector {
    public static final MessageSelector ALL = new MessageSelector("", null);

    /** The argument of a binding: only messages that match pass it. */
    public static final String ARGUMENT = "holdfast-selector";

    private static final String REDELIVERED = "JMSRedelivered";
    private static final String DELIVERY_COUNT = "JMSXDeliveryCount";
    /** Each take and each routed message names its selector by its text. */
    private static final Cache<String, MessageSelector> PARSED = CacheBuilder.newBuilder()
            .maximumWeight(256 << 10)
            .<String, MessageSelector>weigher((text, parsed) -> 16 + text.length())
            .build();

    private final String text;
    private final @Nullable Selector selector;

    private MessageSelector(String text, @Nullable Selector selector) {
        this.text = text;
        this.selector = selector;
    }

    /** @throws Refusal if it is invalid */
    public static MessageSelector of(@Nullable String text) {
        if (text == null || text.isBlank()) {
            return ALL;
        }
        MessageSelector known = PARSED.getIfPresent(text);
        if (known == null) {
            known = new MessageSelector(text, Selector.parse(text));
            PARSED.put(text, known);
        }
        return known;
    }

    /** For a protocol whose headers have no types: see {@link Selector#CONVERTS}. */
    public static MessageSelector converting(@Nullable String text) {
        return of(
                text == null || text.isBlank() || text.startsWith(Selector.CONVERTS) ? text : Selector.CONVERTS + text);
    }

    public static MessageSelector ofBinding(Binding binding) {
        return binding.getArgumentsCount() == 0
                ? ALL
                : of(binding.getArgumentsOrDefault(ARGUMENT, TypedValues.NULL)
                        .getText()
                        .toStringUtf8());
    }

    /** Whether a selector has caused the refusal. */
    public static boolean isInvalid(Refusal refusal) {
        return refusal.facts().containsKey(Selector.INVALID);
    }

    /** Also leaves out the messages whose header has this text. */
    public MessageSelector without(String header, String value) {
        String differs = "'" + value.replace("'", "''") + "' <> \"" + header + "\"";
        String prefix = text.startsWith(Selector.CONVERTS) ? Selector.CONVERTS : "";
        return of(isAll() ? differs : prefix + "(" + text.substring(prefix.length()) + ") AND " + differs);
    }

    public String text() {
        return text;
    }

    public boolean isAll() {
        return selector == null;
    }

    /** About its heap. */
    public int bytes() {
        return 40 * text.length();
    }

    public Binding addTo(Binding binding) {
        return isAll()
                ? binding
                : binding.toBuilder()
                        .putArguments(ARGUMENT, TypedValues.of(text))
                        .build();
    }

    /** For its first delivery. */
    public boolean matches(BrokerMessage message) {
        return matches(message, 1);
    }

    /** @param deliveryCount with the delivery in question */
    public boolean matches(BrokerMessage message, int deliveryCount) {
        return selector == null || selector.matches(name -> field(name, message, deliveryCount));
    }

    private static @Nullable Object field(String name, BrokerMessage message, int deliveryCount) {
        return switch (name) {
            case REDELIVERED -> deliveryCount > 1;
            case DELIVERY_COUNT -> (long) deliveryCount;
            case "JMSDestination" -> JmsFields.qualified(JmsFields.destination(message));
            case "JMSReplyTo" -> JmsFields.qualified(message.properties().text(MessageProperty.REPLY_TO));
            case "JMSXGroupSeq" -> Objects.requireNonNullElse(stored(name, message), 0L);

            case "amqp-delivery-mode" -> JmsFields.isPersistent(message) ? stored(name, message) : "1";
            case HeaderNames.JMS_EXPIRATION -> JmsFields.expirationMs(message);
            default -> stored(name, message);
        };
    }

    private static @Nullable Object stored(String name, BrokerMessage message) {
        MessageProperty property = MessageRecords.property(name);
        return property == null
                ? value(message.headers().getOrDefault(name, TypedValues.NULL))
                : message.properties().text(property);
    }

    private static @Nullable Object value(TypedValue value) {
        return switch (value.getKindCase()) {
            case FLAG -> value.getFlag();
            case TEXT -> value.getText().toStringUtf8();
            case FLOAT32 -> value.getFloat32();
            case FLOAT64 -> value.getFloat64();
            case TIMESTAMP -> value.getTimestamp();
            case BINARY, DECIMAL, LIST, TABLE -> TypedValues.describe(value);
            default -> TypedValues.integer(value);
        };
    }

    public boolean matches(QueuedRecord queued) {
        return isAll()
                || matches(
                        MessageRecords.toMessage(queued.getRecord().getRecord(), ""),
                        BrowsedPage.deliveryCount(queued));
    }

    /** See {@link MemberSelection}. */
    public MemberSelection selection(boolean keepsMessageGroups) {
        return new MemberSelection(
                text, isAll() ? MemberSelection.ALL.condition() : this::wantedDeliveries, keepsMessageGroups);
    }

    private int wantedDeliveries(LogRecord record) {
        BrokerMessage message = MessageRecords.toMessage(withoutValue(record), "");
        if (!text.contains(REDELIVERED) && !text.contains(DELIVERY_COUNT)) {
            return matches(message) ? MemberSelection.EVERY_DELIVERY : 0;
        }
        return IntStream.rangeClosed(1, Integer.SIZE)
                .filter(count -> matches(message, count))
                .map(MemberSelection::delivery)
                .sum();
    }

    private static Record withoutValue(LogRecord record) {
        Record.Builder head = Record.newBuilder();
        Optional.ofNullable(record.key()).map(UnsafeByteOperations::unsafeWrap).ifPresent(head::setKey);
        for (RecordHeader header : record.headers()) {
            byte[] value = header.value();
            head.addHeaders(Header.newBuilder()
                    .setName(header.name())
                    .setNoValue(value == null)
                    .setValue(value == null ? ByteString.EMPTY : UnsafeByteOperations.unsafeWrap(value)));
        }
        return head.build();
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof MessageSelector that && text.equals(that.text);
    }

    @Override
    public int hashCode() {
        return text.hashCode();
    }
}

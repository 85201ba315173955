package io.holdfast.protocols.jms.amqp10;

import com.google.common.primitives.Bytes;
import com.google.common.primitives.Ints;
import com.google.common.primitives.Longs;
import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.holdfast.consensus.Refusal;
import io.holdfast.node.message.MessageProperty;
import io.holdfast.node.message.TypedValues;
import io.holdfast.protocols.jms.AmqpValues;
import io.holdfast.protocols.jms.AmqpValues.Encoded;
import io.holdfast.protocols.jms.ConvertedBodies;
import io.holdfast.protocols.jms.JmsBody;
import io.holdfast.protocols.jms.JmsDestination;
import io.holdfast.protocols.jms.JmsMessage;
import io.holdfast.protocols.jms.JmsValues;
import io.holdfast.protocols.jms.OpenWireValues;
import io.holdfast.record.HeaderNames;
import io.holdfast.record.WallClock;
import java.util.Base64;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.LongConsumer;
import org.apache.qpid.protonj2.codec.EncodingCodes;
import org.apache.qpid.protonj2.types.Binary;
import org.apache.qpid.protonj2.types.Symbol;
import org.apache.qpid.protonj2.types.UnsignedLong;
import org.apache.qpid.protonj2.types.messaging.AmqpValue;
import org.apache.qpid.protonj2.types.messaging.ApplicationProperties;
import org.apache.qpid.protonj2.types.messaging.Data;
import org.apache.qpid.protonj2.types.messaging.Footer;
import org.apache.qpid.protonj2.types.messaging.Header;
import org.apache.qpid.protonj2.types.messaging.MessageAnnotations;
import org.apache.qpid.protonj2.types.messaging.Properties;

/** Encodes any message for a client of AMQP 1.0. One that such a client has sent gets its sections back. A large body is not copied. */
final class DeliveredSections {
    private static final ConvertedBodies CONVERTED = new ConvertedBodies();

    /** In the order of the numbers that Qpid JMS has for them. */
    private static final List<JmsBody> ANNOTATED =
            List.of(JmsBody.NONE, JmsBody.OBJECT, JmsBody.MAP, JmsBody.BYTES, JmsBody.STREAM, JmsBody.TEXT);

    private record Body(JmsBody kind, ByteString sections) {}

    /** @param bytes of the other sections, by their types */
    private record Head(Properties properties, Map<Class<?>, ByteString> bytes) {}

    private DeliveredSections() {}

    static ByteString of(JmsMessage message, JmsDestination source, int redeliveries) {
        Body body = body(message.bodyKind(), message.stored().body());
        Head head = kept(message).orElseGet(() -> translated(message, source.shownFor(message.stored()), body.kind));
        if (source.kind() == JmsDestination.Kind.QUEUE && message.originalDestination(source) != null) {
            readdress(head, source);
        }
        if (message.isDeadLetter()) {
            head.bytes.remove(ApplicationProperties.class); // it has got more
        }
        Header header = new Header()
                .setDurable(message.isPersistent())
                .setPriority((byte) message.priority())
                .setDeliveryCount(redeliveries);
        if (message.expirationMs() > 0) {
            header.setTimeToLive(
                    Longs.constrainToRange(message.expirationMs() - WallClock.millis(), 1, Integer.toUnsignedLong(-1)));
        } else {
            head.properties.clearAbsoluteExpiryTime();
        }
        // Only the stored property was checked.
        ByteString user = message.stored().properties().bytes(MessageProperty.USER_ID);
        head.properties.setUserId(user == null ? null : new Binary(user.toByteArray()));
        return AmqpValues.write(header)
                .concat(head.bytes.getOrDefault(MessageAnnotations.class, ByteString.EMPTY))
                .concat(head.properties.isEmpty() ? ByteString.EMPTY : AmqpValues.write(head.properties))
                .concat(head.bytes.computeIfAbsent(ApplicationProperties.class, absent -> ofApplication(message)))
                .concat(body.sections)
                .concat(head.bytes.getOrDefault(Footer.class, ByteString.EMPTY));
    }

    /** The sender has named another destination than the queue that has the message now. */
    private static void readdress(Head head, JmsDestination queue) {
        head.properties.setTo(queue.key());
        head.bytes.computeIfPresent(MessageAnnotations.class, (type, bytes) -> {
            MessageAnnotations sent = (MessageAnnotations)
                    AmqpValues.sections(bytes.toByteArray()).get(0).decode();
            Map<Symbol, Object> annotations =
                    new LinkedHashMap<>(Objects.requireNonNullElse(sent.getValue(), Map.of()));
            return annotations.replace(SentSections.TO_KIND, (byte) Amqp10Addresses.ANNOTATED.indexOf(queue.kind()))
                            == null
                    ? bytes
                    : AmqpValues.write(new MessageAnnotations(annotations));
        });
    }

    /** Another protocol can write anything into that header, or copy it to another message. */
    private static Optional<Head> kept(JmsMessage message) {
        String text = message.header(SentSections.KEPT);
        if (text == null || text.length() > 2 * JmsMessage.HEAD_BYTES_MAX) {
            return Optional.empty();
        }
        try {
            Properties properties = new Properties();
            Map<Class<?>, ByteString> bytes = new HashMap<>();
            for (Encoded section : AmqpValues.sections(Base64.getDecoder().decode(text))) {
                properties = section.type() != Footer.class && section.decode() instanceof Properties given
                        ? given
                        : properties;
                bytes.put(section.type(), section.whole());
            }
            boolean isSame =
                    Objects.equals(SentSections.id(properties.getMessageId()), message.text(MessageProperty.MESSAGE_ID))
                            && Objects.equals(
                                    SentSections.id(properties.getCorrelationId()),
                                    message.text(MessageProperty.CORRELATION_ID));
            return isSame ? Optional.of(new Head(properties, bytes)) : Optional.empty();
        } catch (IllegalArgumentException | Refusal invalid) {
            return Optional.empty();
        }
    }

    private static Head translated(JmsMessage message, JmsDestination to, JmsBody kind) {
        Map<Symbol, Object> annotations = new LinkedHashMap<>();
        Properties properties = new Properties()
                .setMessageId(message.text(MessageProperty.MESSAGE_ID))
                .setCorrelationId(message.text(MessageProperty.CORRELATION_ID))
                .setSubject(message.text(MessageProperty.TYPE))
                .setContentType(
                        kind == JmsBody.OBJECT ? SentSections.SERIALIZED : message.text(MessageProperty.CONTENT_TYPE))
                .setContentEncoding(message.text(MessageProperty.CONTENT_ENCODING))
                .setGroupId(message.header(HeaderNames.MESSAGE_GROUP));
        if (to.kind() != JmsDestination.Kind.EXCHANGE) {
            properties.setTo(to.key());
            annotations.put(SentSections.TO_KIND, (byte) Amqp10Addresses.ANNOTATED.indexOf(to.kind()));
        }
        JmsDestination replyTo = message.replyTo();
        if (replyTo != null) {
            properties.setReplyTo(replyTo.key());
            annotations.put(SentSections.REPLY_KIND, (byte) Amqp10Addresses.ANNOTATED.indexOf(replyTo.kind()));
        }
        if (ANNOTATED.contains(kind)) {
            annotations.put(SentSections.BODY_KIND, (byte) ANNOTATED.indexOf(kind));
        }
        unlessZero(message.timestampMs(), properties::setCreationTime);
        unlessZero(message.expirationMs(), properties::setAbsoluteExpiryTime);
        unlessZero(
                Integer.toUnsignedLong((int) message.number(JmsMessage.GROUP_SEQUENCE)), properties::setGroupSequence);
        return new Head(
                properties,
                new HashMap<>(Map.of(MessageAnnotations.class, AmqpValues.write(new MessageAnnotations(annotations)))));
    }

    private static void unlessZero(long value, LongConsumer set) {
        if (value != 0) {
            set.accept(value);
        }
    }

    /** They may have only simple types. */
    private static ByteString ofApplication(JmsMessage message) {
        Map<String, Object> simple = new LinkedHashMap<>();
        message.properties()
                .forEach((name, value) -> simple.put(
                        name,
                        value.hasList() || value.hasTable() ? TypedValues.describe(value) : JmsValues.plain(value)));
        Map<String, Object> values = JmsValues.convertMap(simple, AmqpValues::fromJms);
        return values.isEmpty() ? ByteString.EMPTY : AmqpValues.write(new ApplicationProperties(values));
    }

    private static Body body(JmsBody kind, ByteString bytes) {
        return switch (kind) {
            case TEXT -> new Body(kind, section(AmqpValue.DESCRIPTOR_CODE, EncodingCodes.STR32, bytes));
            case NULL_TEXT -> new Body(JmsBody.TEXT, AmqpValues.write(new AmqpValue<>(null)));
            case BINARY -> new Body(kind, section(AmqpValue.DESCRIPTOR_CODE, EncodingCodes.VBIN32, bytes));
            case BYTES, OBJECT, TEXT_DATA -> new Body(kind, section(Data.DESCRIPTOR_CODE, EncodingCodes.VBIN32, bytes));
            case NONE -> new Body(kind, bytes);
            case AMQP, MAP, STREAM -> collection(kind, bytes);
        };
    }

    private static ByteString section(UnsignedLong descriptor, byte encoding, ByteString bytes) {
        return UnsafeByteOperations.unsafeWrap(Bytes.concat(
                        new byte[] {
                            EncodingCodes.DESCRIBED_TYPE_INDICATOR,
                            EncodingCodes.SMALLULONG,
                            descriptor.byteValue(),
                            encoding
                        },
                        Ints.toByteArray(bytes.size())))
                .concat(bytes);
    }

    private static Body collection(JmsBody kind, ByteString bytes) {
        try {
            if (kind == JmsBody.AMQP
                    ? !AmqpValues.sections(bytes.toByteArray()).stream().allMatch(Encoded::isBody)
                    : bytes.size() > JmsBody.CONVERTED_BYTES_MAX) {
                return body(JmsBody.BYTES, bytes);
            }
            return new Body(
                    kind,
                    kind == JmsBody.AMQP
                            ? bytes
                            : CONVERTED.of(
                                    bytes,
                                    same -> AmqpValues.write(new AmqpValue<>(JmsValues.convert(
                                            kind == JmsBody.MAP
                                                    ? OpenWireValues.readMap(bytes)
                                                    : OpenWireValues.readStream(bytes),
                                            AmqpValues::fromJms)))));
        } catch (Refusal invalid) {
            return body(JmsBody.BYTES, bytes);
        }
    }
}

package io.holdfast.protocols.jms.amqp10;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.base.Strings;
import com.google.common.collect.Lists;
import com.google.common.math.LongMath;
import com.google.protobuf.ByteString;
import io.holdfast.consensus.Refusal;
import io.holdfast.node.message.MessageProperty;
import io.holdfast.node.message.TypedValues;
import io.holdfast.protocols.jms.AmqpValues;
import io.holdfast.protocols.jms.AmqpValues.Encoded;
import io.holdfast.protocols.jms.JmsBody;
import io.holdfast.protocols.jms.JmsDestination;
import io.holdfast.protocols.jms.JmsMessage;
import io.holdfast.protocols.jms.JmsValues;
import io.holdfast.record.WallClock;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.regex.Pattern;
import org.apache.qpid.protonj2.codec.EncodingCodes;
import org.apache.qpid.protonj2.types.Binary;
import org.apache.qpid.protonj2.types.Symbol;
import org.apache.qpid.protonj2.types.UnsignedLong;
import org.apache.qpid.protonj2.types.messaging.AmqpValue;
import org.apache.qpid.protonj2.types.messaging.ApplicationProperties;
import org.apache.qpid.protonj2.types.messaging.DeliveryAnnotations;
import org.apache.qpid.protonj2.types.messaging.Footer;
import org.apache.qpid.protonj2.types.messaging.Header;
import org.apache.qpid.protonj2.types.messaging.MessageAnnotations;
import org.apache.qpid.protonj2.types.messaging.Properties;
import org.jspecify.annotations.Nullable;

/** A message as a client of AMQP 1.0 has sent it. Its body is not decoded. Methods throw a {@link Refusal}. */
final class SentSections {
    /** A header with the sections that other headers cannot express, in Base64. */
    static final String KEPT = JmsMessage.AMQP_SECTIONS;

    static final String SERIALIZED = "application/x-java-serialized-object";
    static final Symbol TO_KIND = Symbol.valueOf("x-opt-jms-dest");
    static final Symbol REPLY_KIND = Symbol.valueOf("x-opt-jms-reply-to");
    static final Symbol BODY_KIND = Symbol.valueOf("x-opt-jms-msg-type");
    private static final Symbol DELIVERY_TIME = Symbol.valueOf("x-opt-delivery-time");
    private static final Symbol DELIVERY_DELAY = Symbol.valueOf("x-opt-delivery-delay");

    /** The content types that ActiveMQ takes for text. */
    private static final Pattern TEXT_TYPE = Pattern.compile(
            "(?i) *+(text/[^;]++|application/(xml-dtd|javascript|ecmascript|([^;]*\\+)?(xml|json))) *+(;.*+)?");

    private static final Pattern OTHER_CHARSET = Pattern.compile("(?i); *+charset *+=(?!\"?utf-?8\\b)");

    private final List<Encoded> body = new ArrayList<>(1);
    private Header header = new Header();
    private Properties properties = new Properties();
    private Map<Symbol, Object> annotations = Map.of();
    private Map<String, Object> ofApplication = Map.of();
    private ByteString kept = ByteString.EMPTY;

    SentSections(byte[] message) {
        int headBytes = 0;
        for (Encoded section : AmqpValues.sections(message)) {
            boolean isBody = section.isBody();
            headBytes += isBody ? 0 : section.whole().size();
            if (headBytes > JmsMessage.HEAD_BYTES_MAX) {
                throw Refusal.invalid(
                        "send at most " + JmsMessage.HEAD_BYTES_MAX + " bytes of properties and annotations");
            }
            if (isBody) {
                body.add(section);
            } else if (section.type() == Footer.class || read(section.decode())) {
                kept = kept.concat(section.whole());
            }
        }
    }

    /** Returns whether to keep its bytes. */
    private boolean read(Object section) {
        if (section instanceof Header given) {
            header = given;
        } else if (section instanceof Properties given) {
            properties = given;
        } else if (section instanceof MessageAnnotations given) {
            annotations = Objects.requireNonNullElse(given.getValue(), Map.of());
        } else if (section instanceof ApplicationProperties given) {
            ofApplication = Objects.requireNonNullElse(given.getValue(), Map.of());
            // The decoder makes a long of a timestamp.
            return ofApplication.values().stream()
                    .anyMatch(value ->
                            value instanceof Long || !Objects.equals(value, JmsValues.plain(JmsValues.typed(value))));
        }
        return !(section instanceof Header || section instanceof DeliveryAnnotations);
    }

    JmsDestination to() {
        return destination(properties.getTo(), TO_KIND);
    }

    private JmsDestination destination(@Nullable String address, Symbol kind) {
        return Amqp10Addresses.parse(
                address, annotation(kind) == Amqp10Addresses.ANNOTATED.indexOf(JmsDestination.Kind.TOPIC));
    }

    private long annotation(Symbol name) {
        return annotations.get(name) instanceof Number number ? number.longValue() : 0;
    }

    /** Null unless the message is durable, and its id is a text. */
    @Nullable
    String durableId() {
        return header.isDurable() && properties.getMessageId() instanceof String id ? id : null;
    }

    JmsMessage.Builder toJms() {
        JmsBody kind = bodyKind();
        long now = WallClock.millis();
        long expiresAt = properties.getAbsoluteExpiryTime() == 0 && header.getTimeToLive() > 0 && header.hasTimeToLive()
                ? now + header.getTimeToLive()
                : properties.getAbsoluteExpiryTime();
        JmsMessage.Builder message = new JmsMessage.Builder(
                        kind, body(kind), header.isDurable(), Byte.toUnsignedInt(header.getPriority()))
                .set(MessageProperty.MESSAGE_ID, id(properties.getMessageId()))
                .set(MessageProperty.CORRELATION_ID, id(properties.getCorrelationId()))
                .set(MessageProperty.TYPE, properties.getSubject())
                .set(MessageProperty.CONTENT_TYPE, properties.getContentType())
                .set(MessageProperty.CONTENT_ENCODING, properties.getContentEncoding())
                .set(
                        MessageProperty.USER_ID,
                        properties.getUserId() == null
                                ? null
                                : Strings.emptyToNull(
                                        new String(properties.getUserId().asByteArray(), UTF_8)))
                .set(
                        MessageProperty.REPLY_TO,
                        Strings.isNullOrEmpty(properties.getReplyTo())
                                ? null
                                : destination(properties.getReplyTo(), REPLY_KIND)
                                        .address())
                .times(
                        properties.getCreationTime(),
                        expiresAt,
                        annotation(DELIVERY_DELAY) > 0
                                ? LongMath.saturatedAdd(now, annotation(DELIVERY_DELAY))
                                : annotation(DELIVERY_TIME))
                .group(properties.getGroupId(), (int) properties.getGroupSequence());
        JmsValues.convertMap(ofApplication, AmqpValues::toJms)
                .forEach((name, value) -> message.property(name, JmsValues.typed(value)));
        message.header(KEPT, TypedValues.of(Base64.getEncoder().encodeToString(kept.toByteArray())));
        return message;
    }

    /** As a program of JMS sees it, so that its selectors match. */
    static @Nullable String id(@Nullable Object id) {
        if (id instanceof Binary bytes) {
            return "ID:AMQP_BINARY:" + HexFormat.of().withUpperCase().formatHex(bytes.asByteArray());
        }
        return id instanceof UUID
                ? "ID:AMQP_UUID:" + id
                : id instanceof UnsignedLong ? "ID:AMQP_ULONG:" + id : Objects.toString(id, null);
    }

    private JmsBody bodyKind() {
        if (body.size() != 1) {
            return body.isEmpty() ? JmsBody.NONE : JmsBody.AMQP;
        }
        boolean isValue = body.get(0).type() == AmqpValue.class;
        return switch (body.get(0).value().byteAt(0)) {
            case EncodingCodes.STR8, EncodingCodes.STR32 -> JmsBody.TEXT;
            case EncodingCodes.VBIN8, EncodingCodes.VBIN32 -> isValue ? JmsBody.BINARY : dataKind();
            case EncodingCodes.NULL -> isValue ? JmsBody.NULL_TEXT : JmsBody.AMQP;
            default -> JmsBody.AMQP;
        };
    }

    private JmsBody dataKind() {
        String type = Strings.nullToEmpty(properties.getContentType());
        if (type.equals(SERIALIZED)) {
            return JmsBody.OBJECT;
        }
        return TEXT_TYPE.matcher(type).matches() && !OTHER_CHARSET.matcher(type).find()
                ? JmsBody.TEXT_DATA
                : JmsBody.BYTES;
    }

    private ByteString body(JmsBody kind) {
        if (kind == JmsBody.AMQP || kind == JmsBody.NONE) {
            return ByteString.copyFrom(Lists.transform(body, Encoded::whole));
        }
        ByteString value = body.get(0).value();
        boolean isShort = value.byteAt(0) == EncodingCodes.STR8 || value.byteAt(0) == EncodingCodes.VBIN8;
        return kind == JmsBody.NULL_TEXT ? ByteString.EMPTY : value.substring(1 + (isShort ? 1 : Integer.BYTES));
    }
}

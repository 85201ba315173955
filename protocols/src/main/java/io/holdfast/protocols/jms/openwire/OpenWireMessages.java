package io.holdfast.protocols.jms.openwire;

import com.google.common.base.CharMatcher;
import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.holdfast.consensus.Refusal;
import io.holdfast.node.message.MessageProperty;
import io.holdfast.protocols.jms.AmqpValues;
import io.holdfast.protocols.jms.ConvertedBodies;
import io.holdfast.protocols.jms.JmsBody;
import io.holdfast.protocols.jms.JmsDestination;
import io.holdfast.protocols.jms.JmsDestination.Kind;
import io.holdfast.protocols.jms.JmsMessage;
import io.holdfast.protocols.jms.JmsValues;
import io.holdfast.protocols.jms.OpenWireValues;
import io.holdfast.record.HeaderNames;
import io.holdfast.record.Truncation;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.TypedValue;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.zip.InflaterInputStream;
import org.apache.activemq.command.ActiveMQBytesMessage;
import org.apache.activemq.command.ActiveMQDestination;
import org.apache.activemq.command.ActiveMQMapMessage;
import org.apache.activemq.command.ActiveMQMessage;
import org.apache.activemq.command.ActiveMQObjectMessage;
import org.apache.activemq.command.ActiveMQQueue;
import org.apache.activemq.command.ActiveMQStreamMessage;
import org.apache.activemq.command.ActiveMQTempQueue;
import org.apache.activemq.command.ActiveMQTempTopic;
import org.apache.activemq.command.ActiveMQTextMessage;
import org.apache.activemq.command.ActiveMQTopic;
import org.apache.activemq.command.CommandTypes;
import org.apache.activemq.command.Message;
import org.apache.activemq.command.MessageId;
import org.apache.activemq.util.ByteSequence;
import org.jspecify.annotations.Nullable;

/** Translates the messages and destinations of OpenWire. A body stays bytes: no method of the codec that would decode it is called. */
final class OpenWireMessages {
    /** A text field has 65,535 bytes, and a character up to three. */
    private static final int FIELD_CHARACTERS_MAX = 21_845;

    private static final int PRIORITY_MAX = 9;
    private static final Pattern OWN_ID = Pattern.compile("ID:[^:]++(:-?\\d{1,18}){4,8}");
    private static final ConvertedBodies CONVERTED = new ConvertedBodies();

    /** A message whose content is {@link OpenWireCodec#placeOf} its body. */
    record Outgoing(ActiveMQMessage message, ByteString body) {}

    private OpenWireMessages() {}

    static JmsDestination destination(@Nullable ActiveMQDestination given) {
        if (given == null) {
            throw Refusal.invalid("name a destination");
        }
        Kind temporary = given.isTopic() ? Kind.TEMPORARY_TOPIC : Kind.TEMPORARY_QUEUE;
        return (given.isTemporary() ? temporary : given.isTopic() ? Kind.TOPIC : Kind.QUEUE)
                .named(given.getPhysicalName());
    }

    /** Null if it has a name of another protocol that ActiveMQ cannot express. */
    static @Nullable ActiveMQDestination destination(JmsDestination own) {
        String name = own.name();
        if (name.trim().isEmpty()
                || name.length() > FIELD_CHARACTERS_MAX
                || CharMatcher.anyOf("?,").matchesAnyOf(name)) {
            return null;
        }
        return switch (own.kind()) {
            case TOPIC -> new ActiveMQTopic(name);
            case TEMPORARY_QUEUE -> new ActiveMQTempQueue(name);
            case TEMPORARY_TOPIC -> new ActiveMQTempTopic(name);
            case QUEUE, EXCHANGE -> new ActiveMQQueue(name);
        };
    }

    /** @throws Refusal if it is invalid or too large */
    static JmsMessage.Builder read(Message sent, int bodyBytesMax) {
        ByteString properties = OpenWireCodec.bytes(sent.getMarshalledProperties());
        if (sent.getMessageId() == null
                || sent.getMessageId().getProducerId() == null
                || properties.size() > JmsMessage.HEAD_BYTES_MAX) {
            throw Refusal.invalid("send a message with an id, and with at most " + JmsMessage.HEAD_BYTES_MAX
                    + " bytes of properties");
        }
        ByteString body = content(sent, bodyBytesMax);
        JmsBody kind = kind(sent, body);
        if (kind == JmsBody.TEXT || kind == JmsBody.NULL_TEXT) {
            body = OpenWireValues.toUtf8(afterSize(body));
        }
        JmsMessage.Builder message = new JmsMessage.Builder(kind, body, sent.isPersistent(), sent.getPriority())
                .set(MessageProperty.MESSAGE_ID, sent.getMessageId().toString())
                .set(MessageProperty.CORRELATION_ID, sent.getCorrelationId())
                .set(MessageProperty.TYPE, sent.getType())
                .set(
                        MessageProperty.REPLY_TO,
                        sent.getReplyTo() == null
                                ? null
                                : destination(sent.getReplyTo()).address())
                .times(sent.getTimestamp(), sent.getExpiration(), 0)
                .group(sent.getGroupID(), sent.getGroupSequence());
        OpenWireValues.readMap(properties).forEach((name, value) -> message.property(name, JmsValues.typed(value)));
        return message;
    }

    private static JmsBody kind(Message sent, ByteString content) {
        return switch (sent.getDataStructureType()) {
            case CommandTypes.ACTIVEMQ_TEXT_MESSAGE ->
                content.isEmpty() || content.byteAt(0) < 0 ? JmsBody.NULL_TEXT : JmsBody.TEXT;
            case CommandTypes.ACTIVEMQ_BYTES_MESSAGE -> JmsBody.BYTES;
            case CommandTypes.ACTIVEMQ_MAP_MESSAGE -> JmsBody.MAP;
            case CommandTypes.ACTIVEMQ_STREAM_MESSAGE -> JmsBody.STREAM;
            case CommandTypes.ACTIVEMQ_OBJECT_MESSAGE -> JmsBody.OBJECT;
            case CommandTypes.ACTIVEMQ_MESSAGE -> JmsBody.NONE;
            default -> throw Refusal.invalid("send a BytesMessage: blob messages are not supported");
        };
    }

    private static ByteString afterSize(ByteString content) {
        return content.substring(Math.min(content.size(), Integer.BYTES));
    }

    private static ByteString content(Message sent, int bytesMax) {
        ByteString content = OpenWireCodec.bytes(sent.getContent());
        if (!sent.isCompressed() || content.isEmpty()) {
            return content;
        }
        try (InputStream in = new InflaterInputStream(
                (sent instanceof ActiveMQBytesMessage ? afterSize(content) : content).newInput())) {
            byte[] plain = in.readNBytes(bytesMax);
            if (in.read() >= 0) {
                throw Refusal.of(
                        ErrorReason.ERROR_REASON_RECORD_TOO_LARGE,
                        "send a smaller message: without compression, it has more than " + bytesMax + " bytes");
            }
            return UnsafeByteOperations.unsafeWrap(plain);
        } catch (IOException e) {
            throw Refusal.invalid("compress the body with zlib");
        }
    }

    /** @param fallback identifies a message that no client of OpenWire has sent */
    static Outgoing write(JmsMessage stored, JmsDestination source, MessageId fallback) {
        Outgoing out = body(stored.bodyKind(), stored.stored().body());
        ActiveMQMessage message = out.message;
        message.setContent(out.body.isEmpty() ? null : OpenWireCodec.placeOf(out.body));
        message.setMessageId(id(stored, fallback));
        message.setProducerId(message.getMessageId().getProducerId());
        message.setDestination(Optional.ofNullable(destination(source.shownFor(stored.stored())))
                .orElseGet(() -> destination(source)));
        message.setOriginalDestination(Optional.ofNullable(stored.originalDestination(source))
                .map(OpenWireMessages::destination)
                .orElse(null));
        message.setReplyTo(Optional.ofNullable(stored.replyTo())
                .map(OpenWireMessages::destination)
                .orElse(null));
        message.setCorrelationId(field(stored.text(MessageProperty.CORRELATION_ID)));
        message.setType(field(stored.text(MessageProperty.TYPE)));
        message.setUserID(stored.stored().properties().text(MessageProperty.USER_ID));
        message.setGroupID(field(stored.header(HeaderNames.MESSAGE_GROUP)));
        message.setGroupSequence((int) stored.number(JmsMessage.GROUP_SEQUENCE));
        message.setPersistent(stored.isPersistent());
        message.setPriority((byte) Math.min(PRIORITY_MAX, stored.priority()));
        message.setTimestamp(stored.timestampMs());
        message.setExpiration(stored.expirationMs());
        Map<String, TypedValue> properties = stored.properties();
        properties.keySet().removeIf(name -> name.length() > FIELD_CHARACTERS_MAX);
        if (!properties.isEmpty()) {
            message.setMarshalledProperties(new ByteSequence(
                    OpenWireValues.writeMap(JmsValues.plainMap(properties)).toByteArray()));
        }
        return out;
    }

    private static @Nullable String field(@Nullable String text) {
        return text == null ? null : Truncation.cut(text, FIELD_CHARACTERS_MAX);
    }

    /**
     * A client with {@code failover:} rejects a message whose id it has had from the same destination. That is right for a repeated send,
     * but not for the dead letters of two queues that had the same message, nor for one that AMQP 1.0 forwards with its id.
     */
    private static MessageId id(JmsMessage stored, MessageId fallback) {
        String text = field(stored.text(MessageProperty.MESSAGE_ID));
        if (text != null
                && !stored.stored().headers().containsKey("x-death")
                && !stored.stored().headers().containsKey(JmsMessage.AMQP_SECTIONS)
                && OWN_ID.matcher(text).matches()) {
            MessageId own = new MessageId(text);
            own.setBrokerSequenceId(fallback.getBrokerSequenceId());
            return own;
        }
        fallback.setTextView(text);
        return fallback;
    }

    private static Outgoing body(JmsBody kind, ByteString body) {
        return switch (kind) {
            case TEXT, TEXT_DATA ->
                new Outgoing(new ActiveMQTextMessage(), CONVERTED.of(body, OpenWireValues::writeText));
            case NULL_TEXT -> new Outgoing(new ActiveMQTextMessage(), body);
            case BYTES, BINARY -> new Outgoing(new ActiveMQBytesMessage(), body);
            case NONE -> new Outgoing(new ActiveMQMessage(), body);
            case OBJECT -> new Outgoing(new ActiveMQObjectMessage(), body);
            case MAP -> new Outgoing(new ActiveMQMapMessage(), body);
            case STREAM -> new Outgoing(new ActiveMQStreamMessage(), body);
            case AMQP -> fromAmqp(body);
        };
    }

    private static Outgoing fromAmqp(ByteString body) {
        try {
            Object value = body.size() > JmsBody.CONVERTED_BYTES_MAX ? null : AmqpValues.collectionIn(body);
            if (value instanceof Map<?, ?> map) {
                return body(
                        JmsBody.MAP,
                        CONVERTED.of(body, same -> OpenWireValues.writeMap(JmsValues.convertMap(map, leaf -> leaf))));
            }
            return value instanceof List<?> list
                    ? body(JmsBody.STREAM, CONVERTED.of(body, same -> OpenWireValues.writeStream(list)))
                    : body(JmsBody.BYTES, body);
        } catch (Refusal inexpressible) {
            return body(JmsBody.BYTES, body);
        }
    }
}

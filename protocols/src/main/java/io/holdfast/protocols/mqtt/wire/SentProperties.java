package io.holdfast.protocols.mqtt.wire;

import static io.netty.handler.codec.mqtt.MqttProperties.AUTHENTICATION_DATA;
import static io.netty.handler.codec.mqtt.MqttProperties.AUTHENTICATION_METHOD;
import static io.netty.handler.codec.mqtt.MqttProperties.CONTENT_TYPE;
import static io.netty.handler.codec.mqtt.MqttProperties.CORRELATION_DATA;
import static io.netty.handler.codec.mqtt.MqttProperties.MAXIMUM_PACKET_SIZE;
import static io.netty.handler.codec.mqtt.MqttProperties.PAYLOAD_FORMAT_INDICATOR;
import static io.netty.handler.codec.mqtt.MqttProperties.PUBLICATION_EXPIRY_INTERVAL;
import static io.netty.handler.codec.mqtt.MqttProperties.REASON_STRING;
import static io.netty.handler.codec.mqtt.MqttProperties.RECEIVE_MAXIMUM;
import static io.netty.handler.codec.mqtt.MqttProperties.REQUEST_PROBLEM_INFORMATION;
import static io.netty.handler.codec.mqtt.MqttProperties.REQUEST_RESPONSE_INFORMATION;
import static io.netty.handler.codec.mqtt.MqttProperties.RESPONSE_TOPIC;
import static io.netty.handler.codec.mqtt.MqttProperties.SERVER_REFERENCE;
import static io.netty.handler.codec.mqtt.MqttProperties.SESSION_EXPIRY_INTERVAL;
import static io.netty.handler.codec.mqtt.MqttProperties.SUBSCRIPTION_IDENTIFIER;
import static io.netty.handler.codec.mqtt.MqttProperties.TOPIC_ALIAS;
import static io.netty.handler.codec.mqtt.MqttProperties.TOPIC_ALIAS_MAXIMUM;
import static io.netty.handler.codec.mqtt.MqttProperties.USER_PROPERTY;
import static io.netty.handler.codec.mqtt.MqttProperties.WILL_DELAY_INTERVAL;

import com.google.common.collect.ImmutableSet;
import io.holdfast.node.subject.live.LiveMessage;
import io.holdfast.protocols.mqtt.session.client.PublishProperties;
import io.holdfast.protocols.mqtt.session.client.PublishProperties.UserProperty;
import io.holdfast.record.LogRecord;
import io.holdfast.record.WallClock;
import io.holdfast.subject.InvalidSubjectException;
import io.holdfast.subject.Subject;
import io.holdfast.subject.SubjectPaths;
import io.netty.handler.codec.mqtt.MqttProperties;
import io.netty.handler.codec.mqtt.MqttProperties.MqttProperty;
import io.netty.handler.codec.mqtt.MqttProperties.StringPair;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The MQTT 5 properties of one packet or will. The decoder accepts each property anywhere, so this class checks the place. */
final class SentProperties {
    static final int USER_PROPERTIES_MAX = 1_024;

    private final MqttProperties properties;

    /** With the properties that it may have besides those of the user. */
    enum Place {
        CONNECT(
                SESSION_EXPIRY_INTERVAL,
                RECEIVE_MAXIMUM,
                MAXIMUM_PACKET_SIZE,
                TOPIC_ALIAS_MAXIMUM,
                REQUEST_RESPONSE_INFORMATION,
                REQUEST_PROBLEM_INFORMATION,
                AUTHENTICATION_METHOD,
                AUTHENTICATION_DATA),
        WILL(
                PAYLOAD_FORMAT_INDICATOR,
                PUBLICATION_EXPIRY_INTERVAL,
                CONTENT_TYPE,
                RESPONSE_TOPIC,
                CORRELATION_DATA,
                WILL_DELAY_INTERVAL),
        PUBLISH(
                PAYLOAD_FORMAT_INDICATOR,
                PUBLICATION_EXPIRY_INTERVAL,
                CONTENT_TYPE,
                RESPONSE_TOPIC,
                CORRELATION_DATA,
                TOPIC_ALIAS),
        ACKNOWLEDGEMENT(REASON_STRING),
        SUBSCRIBE(SUBSCRIPTION_IDENTIFIER),
        UNSUBSCRIBE,
        DISCONNECT(SESSION_EXPIRY_INTERVAL, REASON_STRING, SERVER_REFERENCE);

        private final ImmutableSet<Integer> ids;

        Place(Integer... ids) {
            this.ids = ImmutableSet.copyOf(ids);
        }

        /** @throws MqttError if a property does not belong here */
        SentProperties read(MqttProperties properties) {
            for (MqttProperty<?> property : properties.listAll()) {
                if (property.propertyId() != USER_PROPERTY && !ids.contains(property.propertyId())) {
                    throw MqttError.malformed("the property " + property.propertyId() + " is not one of " + this);
                }
            }
            return new SentProperties(properties);
        }
    }

    private SentProperties(MqttProperties properties) {
        this.properties = properties;
    }

    boolean has(int id) {
        return properties.getProperty(id) != null;
    }

    private @Nullable Object value(int id) {
        MqttProperty<?> property = properties.getProperty(id);
        return property == null ? null : property.value();
    }

    long number(int id, long ifAbsent) {
        return value(id) instanceof Integer number ? Integer.toUnsignedLong(number) : ifAbsent;
    }

    /** @throws MqttError if the value is 0 */
    long positive(int id, long ifAbsent) {
        if (number(id, 1) == 0) {
            throw MqttError.violation("the property " + id + " must not be 0");
        }
        return number(id, ifAbsent);
    }

    /** @throws MqttError if the value is neither 0 nor 1 */
    boolean flag(int id, boolean ifAbsent) {
        long number = number(id, ifAbsent ? 1 : 0);
        if (number > 1) {
            throw MqttError.violation("the property " + id + " must be 0 or 1");
        }
        return number == 1;
    }

    /** @throws MqttError if the response topic is no name, or there are too many user properties */
    LiveMessage toMessage(Subject subject, byte[] payload) {
        long now = WallClock.millis();
        if (properties.listAll().isEmpty()) {
            return new LiveMessage(subject, null, new LogRecord(now, null, payload, List.of()));
        }
        PublishProperties kept = new PublishProperties(
                (Integer) value(PAYLOAD_FORMAT_INDICATOR),
                number(PUBLICATION_EXPIRY_INTERVAL, 0),
                (String) value(CONTENT_TYPE),
                (byte[]) value(CORRELATION_DATA),
                user());
        return new LiveMessage(subject, replyTo(), kept.toRecord(payload, now));
    }

    private @Nullable Subject replyTo() {
        try {
            return value(RESPONSE_TOPIC) instanceof String name ? SubjectPaths.subject(name) : null;
        } catch (InvalidSubjectException e) {
            throw MqttError.violation("the response topic is invalid: " + e.getMessage());
        }
    }

    private List<UserProperty> user() {
        List<UserProperty> user = new ArrayList<>();
        for (MqttProperty<?> property : properties.getProperties(USER_PROPERTY)) {
            StringPair pair = (StringPair) property.value();
            user.add(new UserProperty(pair.key, pair.value));
        }
        if (user.size() > USER_PROPERTIES_MAX) {
            throw new MqttError(
                    ReasonCode.QUOTA_EXCEEDED, "give a message at most " + USER_PROPERTIES_MAX + " user properties");
        }
        return user;
    }
}

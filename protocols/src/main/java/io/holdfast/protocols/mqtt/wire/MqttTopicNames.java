package io.holdfast.protocols.mqtt.wire;

import io.holdfast.protocols.mqtt.session.client.ClientSubscription;
import io.holdfast.protocols.mqtt.session.client.ClientSubscription.SendRetained;
import io.holdfast.protocols.mqtt.session.client.Qos;
import io.holdfast.subject.InvalidSubjectException;
import io.holdfast.subject.PathFilter;
import io.holdfast.subject.Subject;
import io.holdfast.subject.SubjectFilter;
import io.holdfast.subject.SubjectPaths;
import io.netty.handler.codec.mqtt.MqttProperties;
import io.netty.handler.codec.mqtt.MqttSubscriptionOption;
import io.netty.handler.codec.mqtt.MqttTopicSubscription;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Makes subjects of the topic names of one MQTT connection, and subscriptions of topic filters. On the event loop. */
final class MqttTopicNames {
    static final int ALIASES_MAX = 10;

    private static final String SHARE = "$share/";
    private static final String SYSTEM = "$SYS/";
    /** With its default settings, a bridge of Mosquitto publishes its state there, and has its will there. */
    private static final Pattern BRIDGE_STATE = Pattern.compile("\\$SYS/broker/connection/[^/]+/state");

    private final Map<Integer, String> aliases = new HashMap<>();
    private String lastName = "";
    private @Nullable Subject lastSubject;

    /**
     * The name that a PUBLISH means. With a name and an alias, it sets the alias.
     *
     * @throws MqttError if the alias is invalid or unknown, or its new name is invalid
     */
    String resolve(String name, SentProperties properties) {
        String meant = name;
        if (properties.has(MqttProperties.TOPIC_ALIAS)) {
            int alias = (int) properties.number(MqttProperties.TOPIC_ALIAS, 0);
            if (alias == 0 || alias > ALIASES_MAX) {
                throw new MqttError(ReasonCode.TOPIC_ALIAS_INVALID, "use topic aliases from 1 to " + ALIASES_MAX);
            }
            if (name.isEmpty()) {
                meant = aliases.getOrDefault(alias, "");
            } else {
                toPublish(name); // an alias keeps its name in memory, so the limits of subjects apply
                aliases.put(alias, name);
            }
        }
        if (meant.isEmpty()) {
            throw MqttError.violation("send a topic name, or an alias that this connection has set");
        }
        return meant;
    }

    /** As {@link #toPublish}. A client often publishes to the same name again. */
    Subject subject(String name) {
        if (lastSubject == null || !name.equals(lastName)) {
            lastSubject = toPublish(name);
            lastName = name;
        }
        return lastSubject;
    }

    /** @throws MqttError with a code that CONNACK, PUBACK and DISCONNECT allow, if no client may publish to the name */
    static Subject toPublish(String name) {
        if (name.startsWith(SHARE)
                || (name.startsWith(SYSTEM) && !BRIDGE_STATE.matcher(name).matches())) {
            throw new MqttError(
                    ReasonCode.NOT_AUTHORIZED, "use another topic: " + SHARE + " and " + SYSTEM + " are reserved");
        }
        try {
            return SubjectPaths.subject(name);
        } catch (InvalidSubjectException e) {
            throw new MqttError(ReasonCode.TOPIC_NAME_INVALID, String.valueOf(e.getMessage()));
        }
    }

    /**
     * @param isBridge whether the client is another broker, which needs two options that its version cannot ask for
     * @throws MqttError if the filter is invalid
     */
    static ClientSubscription subscription(MqttTopicSubscription asked, int id, boolean isBridge) {
        String name = asked.topicFilter();
        MqttSubscriptionOption option = asked.option();
        String group = group(name);
        if (group != null && option.isNoLocal()) {
            throw MqttError.violation("a shared subscription cannot have the option No Local");
        }
        return new ClientSubscription(
                name,
                filters(name),
                group,
                Qos.of(option.qos().value()),
                option.isNoLocal() || (isBridge && group == null),
                option.isRetainAsPublished() || isBridge,
                switch (option.retainHandling()) {
                    case SEND_AT_SUBSCRIBE -> SendRetained.ALWAYS;
                    case SEND_AT_SUBSCRIBE_IF_NOT_YET_EXISTS -> SendRetained.IF_NEW;
                    case DONT_SEND_AT_SUBSCRIBE -> SendRetained.NEVER;
                },
                id);
    }

    /** @throws MqttError if the filter is invalid */
    static List<SubjectFilter> filters(String name) {
        String group = group(name);
        try {
            return PathFilter.parse(group == null ? name : name.substring(SHARE.length() + group.length() + 1))
                    .filters();
        } catch (InvalidSubjectException e) {
            throw MqttError.malformed(String.valueOf(e.getMessage()));
        }
    }

    private static @Nullable String group(String name) {
        if (!name.startsWith(SHARE)) {
            return null;
        }
        int end = name.indexOf('/', SHARE.length());
        String group = end < 0 ? "" : name.substring(SHARE.length(), end);
        if (group.isEmpty() || group.contains("+") || group.contains("#")) {
            throw MqttError.malformed("write a shared subscription as $share/GROUP/FILTER, with no wildcard in GROUP");
        }
        return group;
    }
}

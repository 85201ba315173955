package io.holdfast.protocols.mqtt.session.client;

import io.holdfast.subject.SubjectFilter;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A subscription as an MQTT client requests it.
 *
 * @param name as the client wrote it, such as {@code $share/workers/jobs/#}. A subscription replaces the session's one of the same name
 * @param filters one, or two that do not overlap. A leading wildcard does not match a subject that begins with {@code $}
 * @param group of the sessions that subscribe with this group and these filters, one gets a message; null if all get it
 * @param qos the highest of its deliveries
 * @param noLocal leaves out the messages that a client with this id has published
 * @param retainAsPublished a new message keeps its publisher's retain flag; otherwise only retained messages that are sent at the start have it
 * @param id is repeated in each delivery; 0 if there is none
 */
public record ClientSubscription(
        String name,
        List<SubjectFilter> filters,
        @Nullable String group,
        Qos qos,
        boolean noLocal,
        boolean retainAsPublished,
        SendRetained sendRetained,
        int id) {

    /** When subscribing sends the retained messages. */
    public enum SendRetained {
        ALWAYS,
        IF_NEW,
        NEVER
    }
}

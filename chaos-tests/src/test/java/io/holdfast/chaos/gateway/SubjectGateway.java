package io.holdfast.chaos.gateway;

import java.util.stream.Stream;

/** A {@link Gateway} whose protocol has the calls of SubjectService. */
interface SubjectGateway extends Gateway {
    void publishMessage(String subject, String value);

    /**
     * Returns when the subscription is confirmed. The stream has the values from the earliest on, waits for further ones, and throws {@link
     * Refused} if the node ends it.
     */
    Stream<String> subscribe(String filter);
}

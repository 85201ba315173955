package io.holdfast.protocols.nsq;

import java.util.Map;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * A connection at one moment.
 *
 * @param published how many messages it has sent, by the name of the topic in Holdfast
 */
record NsqClient(
        NsqIdentity identity,
        String address,
        long connectedSeconds,
        boolean hasTls,
        Reading reading,
        Map<String, Long> published) {
    /** The numbers of nsqd. */
    enum State {
        INIT(0),
        SUBSCRIBED(3),
        CLOSING(4);

        private final int number;

        State(int number) {
            this.number = number;
        }
    }

    /** @param groupId of its channel; 0 for none */
    record Reading(long groupId, State state, long ready, int inFlight, long delivered, long finished, long requeued) {
        static final Reading NONE = new Reading(0, State.INIT, 0, 0, 0, 0, 0);
    }

    /** As nsqd describes it. */
    ObjectNode json() {
        return JsonNodeFactory.instance
                .objectNode()
                .put("client_id", identity.name())
                .put("hostname", identity.host())
                .put("user_agent", identity.library())
                .put("version", "V2")
                .put("remote_address", address)
                .put("connect_ts", connectedSeconds)
                .put("state", reading.state.number)
                .put("ready_count", reading.ready)
                .put("in_flight_count", reading.inFlight)
                .put("message_count", reading.delivered)
                .put("finish_count", reading.finished)
                .put("requeue_count", reading.requeued)
                .put("sample_rate", 0)
                .put("deflate", false)
                .put("snappy", false)
                .put("tls", hasTls);
    }
}

package io.holdfast.chaos.memory;

import io.holdfast.chaos.RunningCluster;
import java.io.IOException;
import java.util.List;
import java.util.Map;

/** The slow clients and the well-behaved client of one protocol. All use one topic, whose name is also their subject. */
abstract class ProtocolClients {
    static final int NODE = 1;

    /** A queue group for the well-behaved client. */
    static final String OWN_GROUP = "fast";

    final RunningCluster cluster;
    final String topic;

    ProtocolClients(RunningCluster cluster, String topic) {
        this.cluster = cluster;
        this.topic = topic;
    }

    /** The ways to ask for as many messages as possible, by name. Those that compete for messages use this queue group. */
    abstract Map<String, Script> readers(String group, String member) throws IOException;

    /** The ways to publish a message. */
    abstract List<Script> uploads(String body) throws IOException;

    /** Requests of the same size that publish nothing. The node has accepted each of them once. */
    List<Script> otherUploads(String body) throws IOException {
        return List.of();
    }

    /** Connects, publishes the messages, waits for their acknowledgements, receives them, and disconnects. */
    abstract void run(RoundTrip trip) throws Exception;

    /** Publishes to the slow readers that do not read the topic. The node may refuse these messages. */
    void broadcast(List<String> bodies) throws Exception {}
}

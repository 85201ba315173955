package io.holdfast.chaos.workload;

import java.util.List;
import java.util.Random;

/**
 * A publisher of {@link MatrixWorkload}. It connects to a random node, and sends one message at a time until it fails or changes the node.
 * One thread.
 */
final class MatrixPublisher implements Workload.Step {
    private static final int MESSAGES_PER_CONNECTION = 20;
    private static final long PAUSE_MS_MAX = Math.max(2_000, 3 * Workload.REST_MS);
    private static final int SUBJECTS_PER_PREFIX = 8;

    final String name;
    final List<String> prefixes;

    private final MatrixWorkload workload;
    private final Connector connector;

    /** Connects by one protocol, passes a sender to the traffic, and disconnects. */
    interface Connector {
        void connect(int node, Traffic traffic) throws Exception;
    }

    interface Traffic {
        void sendWith(Sender sender) throws Exception;
    }

    /** Returns only if the message was acknowledged. */
    interface Sender {
        void send(String subject, String value) throws Exception;
    }

    MatrixPublisher(MatrixWorkload workload, String name, List<String> prefixes, Connector connector) {
        this.workload = workload;
        this.name = name;
        this.prefixes = prefixes;
        this.connector = connector;
    }

    @Override
    public void take(Random random) {
        workload.atAnyNode(
                name,
                random,
                node -> connector.connect(node, sender -> {
                    for (int sent = 0; sent < MESSAGES_PER_CONNECTION && !workload.isStopping(); sent++) {
                        send(sender, node, random);
                        Workload.pause(random.nextLong(PAUSE_MS_MAX));
                    }
                }));
    }

    private void send(Sender sender, int node, Random random) throws Exception {
        String prefix = prefixes.get(random.nextInt(prefixes.size()));
        MatrixHistory.Publish publish = workload.events().sending(name, prefix, node);
        long began = System.nanoTime();
        try {
            sender.send(prefix + "." + random.nextInt(SUBJECTS_PER_PREFIX), Long.toString(publish.value()));
        } catch (Exception e) {
            workload.events().inDoubt(publish);
            throw e;
        }
        workload.acknowledged(publish, began);
    }
}

package io.holdfast.chaos.workload;

import io.grpc.Context;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import io.holdfast.chaos.environment.Environment;
import io.holdfast.chaos.history.Event.Type;
import io.holdfast.chaos.history.History;
import io.holdfast.v1.SubjectMessage;
import io.holdfast.v1.SubjectServiceGrpc;
import io.holdfast.v1.SubscribeRequest;
import io.holdfast.v1.SubscribeResponse;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * The live subscribers of {@link SubjectWorkload}. Each has subjects of its own, and all are in one live group with a common subject. So no
 * message may arrive twice. Many of them subscribe while links are cut, and are still there at the end.
 */
final class LiveSubscribers {
    private static final int SUBSCRIBERS = 12;
    private static final String COMMON = "live.common";
    private static final String PROBE = "probe from ";
    private static final long CHANGE_MS = 1000;
    private static final long PROBE_MS = 100;
    private static final Duration PROBE_PATIENCE = Duration.ofMinutes(1);

    private final SubjectWorkload workload;
    private final NodeConnections nodes;
    private final List<Subscriber> subscribers = new CopyOnWriteArrayList<>();
    private int nextNumber;

    LiveSubscribers(SubjectWorkload workload, NodeConnections nodes) {
        this.workload = workload;
        this.nodes = nodes;
    }

    /** Replaces one subscriber, and those whose calls have ended. One thread at a time. */
    void change(Random random) {
        if (subscribers.size() == SUBSCRIBERS) {
            subscribers.remove(random.nextInt(SUBSCRIBERS)).call.cancel(null);
        }
        subscribers.removeIf(subscriber -> subscriber.hasEnded);
        while (subscribers.size() < SUBSCRIBERS) {
            Subscriber subscriber = new Subscriber("live." + nextNumber++);
            SubscribeRequest request = SubscribeRequest.newBuilder()
                    .addSubjects(subscriber.prefix + ".>")
                    .addSubjects(COMMON)
                    .setGroup("chaos")
                    .build();
            subscriber.call.run(
                    () -> SubjectServiceGrpc.newStub(nodes.any(random)).subscribe(request, subscriber));
            subscribers.add(subscriber);
        }
        Workload.pause(CHANGE_MS);
    }

    /** Any thread. */
    String anySubject(Random random) {
        List<Subscriber> now = List.copyOf(subscribers);
        int choice = random.nextInt(2 * SUBSCRIBERS);
        return choice < now.size() ? now.get(choice).prefix + ".data" : COMMON;
    }

    /** Records whether a message from each node reaches each open subscription. */
    void probeFromAllNodes() {
        History history = workload.history();
        long deadline = System.nanoTime() + PROBE_PATIENCE.toNanos();
        // A scenario may have removed nodes. The run reports a node that has stopped by itself.
        Environment environment = workload.environment();
        List<Integer> running =
                environment.nodes().stream().filter(environment::isRunning).toList();
        int judged = 0;
        for (Subscriber subscriber : subscribers) {
            for (int node : running) {
                long process = history.newProcess();
                List<Object> value = List.of(node, subscriber.prefix);
                history.invoke(process, "subject-probe", value);
                Type outcome = probe(node, subscriber, deadline);
                history.complete(process, outcome, "subject-probe", value);
                judged += outcome == Type.INFO ? 0 : 1;
            }
        }
        if (judged == 0) {
            throw new IllegalStateException("no live subscription was open at the end");
        }
    }

    private Type probe(int node, Subscriber subscriber, long deadline) {
        String probe = PROBE + node;
        do {
            try {
                SubjectWorkload.publish(nodes.to(node), subscriber.prefix + ".probe", probe);
            } catch (StatusRuntimeException e) {
                // The next probe may succeed.
            }
            Workload.pause(PROBE_MS);
        } while (!subscriber.probes.contains(probe) && !subscriber.hasEnded && System.nanoTime() - deadline < 0);
        return subscriber.probes.contains(probe) ? Type.OK : subscriber.hasEnded ? Type.INFO : Type.FAIL;
    }

    private final class Subscriber implements StreamObserver<SubscribeResponse> {
        final String prefix;
        final Context.CancellableContext call = Context.ROOT.withCancellation();
        final Set<String> probes = ConcurrentHashMap.newKeySet();
        volatile boolean hasEnded;

        Subscriber(String prefix) {
            this.prefix = prefix;
        }

        @Override
        public void onNext(SubscribeResponse response) {
            for (SubjectMessage message : response.getMessagesList()) {
                String value = message.getRecord().getValue().toStringUtf8();
                if (value.startsWith(PROBE)) {
                    probes.add(value);
                } else {
                    workload.received("live", List.of(SubjectWorkload.place(message)));
                }
            }
        }

        @Override
        public void onError(Throwable failure) {
            hasEnded = true;
        }

        @Override
        public void onCompleted() {
            hasEnded = true;
        }
    }
}

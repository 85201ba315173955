package io.holdfast.chaos.workload;

import static java.util.concurrent.TimeUnit.SECONDS;

import com.google.protobuf.ByteString;
import com.google.protobuf.util.Durations;
import io.grpc.Channel;
import io.grpc.StatusRuntimeException;
import io.holdfast.chaos.environment.Environment;
import io.holdfast.chaos.history.Event.Type;
import io.holdfast.chaos.history.Rollback;
import io.holdfast.client.TopicConfig;
import io.holdfast.client.grpc.GrpcErrors;
import io.holdfast.v1.Delivery;
import io.holdfast.v1.MessageResult;
import io.holdfast.v1.Outcome;
import io.holdfast.v1.PollRequest;
import io.holdfast.v1.PublishMessagesRequest;
import io.holdfast.v1.QueueConfig;
import io.holdfast.v1.QueueServiceGrpc;
import io.holdfast.v1.Record;
import io.holdfast.v1.SettleRequest;
import io.holdfast.v1.Settlement;
import io.holdfast.v1.Start;
import io.holdfast.v1.SubjectMessage;
import io.holdfast.v1.SubjectServiceGrpc;
import io.holdfast.v1.SubscribeRequest;
import io.holdfast.v1.SubscribeResponse;
import io.holdfast.v1.WriteOutcome;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Publishes to subjects through any node. A subscriber follows some of a topic's subjects, and a queue group leases the others. Live
 * subscribers come and go. For {@code SubjectChecker}.
 */
public final class SubjectWorkload extends Workload {
    private static final String TOPIC = "subjects";
    private static final String GROUP = "filtered";
    private static final List<String> WAYS = List.of("follow", "lease", "live");
    private static final int PARTITIONS = 2;
    private static final int SUBJECTS_PER_WAY = 50;
    private static final long PAUSE_MS = 60;
    private static final int CALL_SECONDS = 3;
    private static final Duration FINAL_PATIENCE = Duration.ofMinutes(2);

    private final NodeConnections nodes;
    private final LiveSubscribers live;
    private final Follower follower = new Follower();
    private final Worker worker = new Worker();
    private final Set<Long> acknowledged = ConcurrentHashMap.newKeySet();
    /** By value, its way. */
    private final Map<Long, String> received = new ConcurrentHashMap<>();

    private boolean isRestored;

    public SubjectWorkload(Environment environment, Path folder, long beganNanos, long seed) throws IOException {
        super(TOPIC, environment, folder, beganNanos, seed);
        nodes = new NodeConnections(environment);
        live = new LiveSubscribers(this, nodes);
    }

    @Override
    public void prepare() {
        createTopic(TOPIC, TopicConfig.builder().partitions(PARTITIONS).subjects(List.of("kept.>")));
    }

    @Override
    public void start() {
        WAYS.forEach(way -> startClient("publisher-" + way, random -> publishNext(way, random)));
        startClient("follower", follower);
        startClient("worker", worker);
        startClient("live", live::change);
    }

    /** @throws StatusRuntimeException if the call fails */
    static MessageResult publish(Channel node, String subject, String value) {
        return publish(node, subject, value, Duration.ofSeconds(CALL_SECONDS));
    }

    static MessageResult publish(Channel node, String subject, String value, Duration timeout) {
        return SubjectServiceGrpc.newBlockingStub(node)
                .withDeadlineAfter(timeout)
                .publishMessages(PublishMessagesRequest.newBuilder()
                        .addRecords(Record.newBuilder().setSubject(subject).setValue(ByteString.copyFromUtf8(value)))
                        .build())
                .getResults(0);
    }

    /** @param messages each is [value, partition, offset] */
    void received(String way, List<List<Long>> messages) {
        if (!messages.isEmpty()) {
            history().observe("subject-receive", List.of(way, messages));
            messages.forEach(message -> received.put(message.get(0), way));
        }
    }

    static List<Long> place(SubjectMessage message) {
        return List.of(
                number(message.getRecord().getValue().toByteArray()),
                (long) message.getStored().getPartition(),
                message.getStored().getOffset());
    }

    private void publishNext(String way, Random random) {
        boolean isLive = way.equals("live");
        String subject = isLive ? live.anySubject(random) : "kept." + random.nextInt(SUBJECTS_PER_WAY) + "." + way;
        long value = nextValue();
        long process = history().newProcess();
        history().invoke(process, "subject-publish", List.of(way, value));
        long began = System.nanoTime();
        Type outcome;
        try {
            MessageResult result = publish(nodes.any(random), subject, Long.toString(value));
            boolean isRefused = result.getError().getOutcome() == WriteOutcome.WRITE_OUTCOME_NOT_APPLIED;
            outcome = !result.hasError() ? Type.OK : isRefused ? Type.FAIL : Type.INFO;
        } catch (StatusRuntimeException e) {
            outcome = outcome(GrpcErrors.of(e));
        }
        boolean lasts = history().complete(process, outcome, "subject-publish", List.of(way, value));
        if (outcome == Type.OK && !isLive) {
            if (lasts) {
                acknowledged.add(value);
            }
            succeeded(began);
        }
        pause(PAUSE_MS);
    }

    /** Subscribes at one node for a few seconds, and continues at the next from its position. */
    private final class Follower implements Step {
        private String position = "";

        @Override
        public void take(Random random) {
            SubscribeRequest.Builder request = SubscribeRequest.newBuilder().addSubjects("kept.*.follow");
            if (position.isEmpty()) {
                request.setStart(Start.newBuilder().setEarliest(true));
            } else {
                request.setAfter(position);
            }
            try {
                Iterator<SubscribeResponse> responses = SubjectServiceGrpc.newBlockingStub(nodes.any(random))
                        .withDeadlineAfter(1 + random.nextInt(2 * CALL_SECONDS), SECONDS)
                        .subscribe(request.build());
                responses.forEachRemaining(response -> {
                    received(
                            "follow",
                            response.getMessagesList().stream()
                                    .map(SubjectWorkload::place)
                                    .toList());
                    position = response.getPosition().isEmpty() ? position : response.getPosition();
                });
            } catch (StatusRuntimeException e) {
                pause(PAUSE_MS); // the time is over, or the node has failed
            }
        }
    }

    private final class Worker implements Step {
        private static final PollRequest POLL = PollRequest.newBuilder()
                .setTopic(TOPIC)
                .setGroup(GROUP)
                .setMember("worker")
                .setRecordsMax(100)
                .setWait(Durations.fromSeconds(1))
                .setCreateWith(QueueConfig.newBuilder()
                        .addSubjects("kept.*.lease")
                        .setStart(Start.newBuilder().setEarliest(true))
                        .setLease(Durations.fromSeconds(CALL_SECONDS))
                        .setRetryDelayMax(Durations.fromSeconds(CALL_SECONDS))
                        .setFailuresMax(1000))
                .build();

        @Override
        public void take(Random random) {
            var queue = QueueServiceGrpc.newBlockingStub(nodes.any(random)).withDeadlineAfter(CALL_SECONDS, SECONDS);
            SettleRequest.Builder settle =
                    SettleRequest.newBuilder().setTopic(TOPIC).setGroup(GROUP);
            List<List<Long>> leased = new ArrayList<>();
            try {
                for (Delivery delivery : queue.poll(POLL).getDeliveriesList()) {
                    leased.add(List.of(
                            number(delivery.getRecord().getRecord().getValue().toByteArray())));
                    settle.addSettlements(Settlement.newBuilder()
                            .setLeaseToken(delivery.getLeaseToken())
                            .setOutcome(Outcome.OUTCOME_ACCEPT));
                }
                received("lease", leased);
                if (!leased.isEmpty()) {
                    queue.settle(settle.build());
                }
            } catch (StatusRuntimeException e) {
                // The leases end, and the records come again.
            }
            pause(4 * PAUSE_MS);
        }
    }

    @Override
    public void rollBack(Rollback rollback) {
        super.rollBack(rollback);
        isRestored = rollback == Rollback.RESTORE;
    }

    @Override
    public void readAll() {
        Random random = new Random(0);
        if (isRestored) { // positions and subscriptions have ended with the old cluster
            follower.position = "";
            received.values().removeIf("follow"::equals);
            live.change(random);
        }
        repeatUntil(() -> received.keySet().containsAll(acknowledged), FINAL_PATIENCE, () -> {
            follower.take(random);
            worker.take(random);
        });
        for (String way : List.of("follow", "lease")) {
            long process = history().newProcess();
            history().invoke(process, "subject-end", way);
            history().complete(process, Type.OK, "subject-end", way);
        }
        live.probeFromAllNodes();
    }

    @Override
    public void close() throws IOException {
        nodes.close();
        super.close();
    }
}

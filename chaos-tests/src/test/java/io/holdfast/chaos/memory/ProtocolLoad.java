package io.holdfast.chaos.memory;

import static io.holdfast.chaos.RunningCluster.PATIENCE;
import static io.holdfast.chaos.RunningCluster.await;

import com.google.common.collect.ListMultimap;
import com.google.common.collect.Maps;
import com.google.common.collect.MultimapBuilder;
import com.google.common.collect.Multimaps;
import com.google.common.math.IntMath;
import io.holdfast.chaos.RunningCluster;
import io.holdfast.chaos.memory.SlowClient.Plan;
import io.holdfast.client.HoldfastClient;
import io.holdfast.v1.QueuePartition;
import java.io.IOException;
import java.math.RoundingMode;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowingConsumer;

/** The slow clients of one protocol, a well-behaved client of their topic, and one of another topic. */
final class ProtocolLoad {
    /** Each queue group delivers all messages, so a few large ones keep many consumers busy. */
    private static final int CLIENTS_PER_GROUP = 2;

    private static final int GROUPS_MAX = 300;
    private static final int MEDIUM_BYTES = 100_000;
    private static final int FAST_UPLOAD_BYTES_MAX = 3 << 20;

    private final ServedProtocol protocol;
    private final MessageSize size;
    private final FastClient sameTopic;
    private final FastClient otherTopic;
    private final ProtocolClients clients;
    private final Set<String> groups = new HashSet<>();
    private final ListMultimap<String, Plan> readers =
            MultimapBuilder.treeKeys().arrayListValues().build();
    private final List<Plan> uploaders = new ArrayList<>();
    private volatile CompletableFuture<Void> bulk = CompletableFuture.completedFuture(null);

    ProtocolLoad(RunningCluster cluster, HoldfastClient client, ServedProtocol protocol, MessageSize size) {
        this.protocol = protocol;
        this.size = size;
        this.sameTopic = new FastClient(cluster, client, protocol);
        this.otherTopic = new FastClient(cluster, client, protocol);
        this.clients = sameTopic.clients;
    }

    /** Publishes the first messages, and divides the clients among the behaviours. */
    void prepare(int count, List<Behaviour> behaviours) throws Exception {
        sameTopic.roundTrip(size.bodies(protocol));
        int each = IntMath.divide(count, behaviours.size(), RoundingMode.UP);
        for (Behaviour behaviour : behaviours) {
            if (behaviour == Behaviour.UPLOADS_SLOWLY) {
                planUploaders(each);
            } else {
                planReaders(each, behaviour);
            }
        }
        sameTopic.createGroups(groups);
        sendSmall(); // also consumes the uploads
    }

    private void planUploaders(int count) throws IOException {
        String body = Bodies.next(size.bytes(protocol));
        List<Script> uploads = new ArrayList<>(clients.uploads(body));
        uploads.forEach(this::checkUpload);
        uploads.addAll(clients.otherUploads(body));
        int fastBytes = Math.min(size.bytes(protocol) / 4 * 3, FAST_UPLOAD_BYTES_MAX);
        for (int i = 0; i < count; i++) {
            uploaders.add(new Plan(uploads.get(i / 2 % uploads.size()), Behaviour.UPLOADS_SLOWLY, i % 2 * fastBytes));
        }
    }

    /** The node would refuse a malformed upload, and need no memory for it. */
    private void checkUpload(Script upload) {
        long before = sameTopic.endOffset();
        try (SlowConnections connections = new SlowConnections()) {
            connections.connect(new Plan(upload, Behaviour.UPLOADS_SLOWLY, upload.request().length));
            await("an upload of " + protocol + " at full speed", PATIENCE, () -> sameTopic.endOffset() > before);
        }
    }

    private void planReaders(int count, Behaviour behaviour) throws IOException {
        List<String> ways =
                clients.readers("any", "any").keySet().stream().sorted().toList();
        // The members of a group all read in the same way, so that each way gets messages.
        int groupCount = ways.size() * Math.max(1, Math.min(count / CLIENTS_PER_GROUP, GROUPS_MAX) / ways.size());
        for (int i = 0; i < count; i++) {
            String group = "slow-" + behaviour.ordinal() + "-" + i % groupCount;
            groups.add(group);
            String way = ways.get(i % ways.size());
            Script script = clients.readers(group, "member" + i).get(way);
            readers.put(way, new Plan(script, behaviour, script.request().length));
        }
    }

    List<Plan> plans() {
        return Stream.concat(readers.values().stream(), uploaders.stream()).toList();
    }

    /** Whether all slow clients have logged in and begun their requests. */
    boolean haveAllAsked() {
        return plans().stream().allMatch(plan -> plan.hasAsked);
    }

    /** Whether the node has sent messages to readers of each kind. It may let the other readers wait. */
    boolean haveReadersReceived() {
        return readers.asMap().values().stream().allMatch(way -> way.stream().anyMatch(plan -> plan.hasReceived));
    }

    void sendSmall() throws Exception {
        otherTopic.roundTrip(List.of(Bodies.next(MessageSize.SMALL_BYTES), Bodies.next(MEDIUM_BYTES)));
        if (isBulkDone()) {
            if (!haveReadersReceived()) {
                clients.broadcast(List.of(Bodies.next(MessageSize.SMALL_BYTES)));
            }
            sameTopic.roundTrip(List.of(Bodies.next(MessageSize.SMALL_BYTES)));
        }
    }

    /** Begins a round trip with many small messages, or with the largest ones. The slow readers get them too. */
    void beginBulk(Executor executor) {
        ThrowingConsumer<List<String>> send = bodies -> {
            if (!readers.isEmpty()) {
                clients.broadcast(bodies);
            }
            sameTopic.roundTrip(bodies);
        };
        bulk = CompletableFuture.runAsync(() -> send.accept(size.bodies(protocol)), executor);
    }

    /** Throws its failure. */
    boolean isBulkDone() {
        boolean isDone = bulk.isDone();
        bulk.getNow(null);
        return isDone;
    }

    long longestSmallMs() {
        return otherTopic.longestMs();
    }

    /** The slow clients have acknowledged nothing, so their groups must still have every message. */
    void assertNothingLost() {
        for (String group : groups) {
            await("all records of " + clients.topic + " in " + group, PATIENCE, () -> {
                QueuePartition counts = sameTopic.describe(group);
                return counts.getReady() + counts.getLeased() + counts.getWaiting() == counts.getEnd();
            });
        }
    }

    List<String> topics() {
        return List.of(clients.topic, otherTopic.clients.topic);
    }

    @Override
    public String toString() {
        return "%s: other topic: %s; same topic: %s; bulk %s; %s of %s slow clients have asked; readers with messages: %s"
                .formatted(
                        protocol,
                        otherTopic,
                        sameTopic,
                        bulk.isDone() ? "has ended" : "waits",
                        plans().stream().filter(plan -> plan.hasAsked).count(),
                        plans().size(),
                        Maps.transformValues(Multimaps.asMap(readers), ProtocolLoad::describe));
    }

    private static String describe(List<Plan> way) {
        return way.stream().filter(plan -> plan.hasReceived).count() + "/" + way.size();
    }
}

package io.holdfast.consensus.consumer;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.util.Durations;
import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.component.AppliedEntry;
import io.holdfast.consensus.component.Stamps;
import io.holdfast.consensus.transaction.OpenTransactions;
import io.holdfast.internal.v1.ConsumerGroupCommand;
import io.holdfast.internal.v1.ConsumerGroupCommit;
import io.holdfast.internal.v1.ConsumerGroupLeave;
import io.holdfast.internal.v1.ConsumerGroupOperation;
import io.holdfast.internal.v1.ConsumerGroupResult;
import io.holdfast.internal.v1.ConsumerGroupRow;
import io.holdfast.internal.v1.ConsumerGroupSeek;
import io.holdfast.internal.v1.ConsumerGroupTopics;
import io.holdfast.internal.v1.OffsetRow;
import io.holdfast.internal.v1.OwnedPartition;
import io.holdfast.internal.v1.TransactionEnd;
import io.holdfast.internal.v1.TransactionStamp;
import io.holdfast.v1.ConsumerGroupConfig;
import io.holdfast.v1.HeartbeatRequest;
import io.holdfast.v1.HeartbeatResponse;
import io.holdfast.v1.Start;
import io.holdfast.v1.TopicPartition;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** For {@link ConsumerGroupSimulationTest}: one group on a virtual clock. */
final class ConsumerGroupWorld implements TopicSource {
    private static final String GROUP = "g";
    private static final long SESSION_MS = 2_000;
    private static final ConsumerGroupConfig CONFIG = ConsumerGroupConfig.newBuilder()
            .setStart(Start.newBuilder().setLatest(true))
            .setSessionTimeout(Durations.fromMillis(SESSION_MS))
            .setRebalanceTimeout(Durations.fromMillis(10_000))
            .build();

    private final Random random;
    private final Map<String, Topic> topics = new TreeMap<>();
    private long nextTopicId = 1;
    private ConsumerGroupTable table = new ConsumerGroupTable();
    private ConsumerGroupTable follower = new ConsumerGroupTable();
    private final Map<String, Long> heardMs = new HashMap<>();
    private final List<Client> clients = new ArrayList<>();
    private final List<Runnable> network = new ArrayList<>();
    private final Subscriptions subscriptions = new Subscriptions(this);
    private final OpenTransactions transactions = new OpenTransactions();
    private long nowMs;
    private long term = 1;
    private int names;
    private boolean isCalm;
    private int commits;

    /** A process that is, over time, several members. */
    private final class Client {
        final String instance;
        /** Does not join again when its session has ended, but waits for the result of a heartbeat. */
        final boolean patient = random.nextBoolean();

        List<String> subscription = List.of("t*");
        String id = "";
        boolean isStopped = true;
        long validUntilMs;
        long seenVersion;
        int request;
        /** In hand: ownership epochs, by partition. */
        final Map<TopicPartition, Long> held = new HashMap<>();
        /** In hand, and to be let go of. */
        final List<TopicPartition> dropping = new ArrayList<>();

        /** Outlives the members: only {@link #endTransaction} ends it. */
        TransactionStamp transaction = Stamps.of(clients.size() + 1, 1);

        Client(String instance) {
            this.instance = instance;
        }

        void endTransaction() {
            TransactionEnd end = Stamps.end(transaction, random.nextBoolean());
            transaction = Stamps.of(end.getProducerId(), end.getNumber() + 1);
            transactions.end(end, nowMs);
            table.transactionEnded(end, entry());
            follower.transactionEnded(end, entry());
            assertThat(rows(follower)).as("on the follower").isEqualTo(rows(table));
            assertThat(partitions().flatMap(one -> one.staged().stream()))
                    .noneMatch(staged -> staged.getProducerId() == end.getProducerId());
        }

        void join() {
            isStopped = false;
            id = "m" + names++;
            seenVersion = 0;
            validUntilMs = nowMs + SESSION_MS;
            held.clear();
            dropping.clear();
        }

        void beat() {
            HeartbeatRequest.Builder beat = HeartbeatRequest.newBuilder()
                    .setGroup(GROUP)
                    .setMemberId(id)
                    .setJoin(seenVersion == 0)
                    .setCreateWith(ConsumerGroupConfig.getDefaultInstance())
                    .addAllTopics(subscription)
                    .setInstanceId(instance)
                    .setSeenVersion(seenVersion);
            held.forEach((partition, epoch) ->
                    beat.addOwnedBuilder().setPartition(partition).setOwnershipEpoch(epoch));
            HeartbeatRequest sent = beat.build();
            String me = id;
            int mine = ++request;
            long sentMs = nowMs;
            network.add(() -> answer(sent, response -> network.add(() -> heard(me, mine, sentMs, response))));
        }

        /** An answer to anything but the last request comes too late. */
        void heard(String member, int to, long sentMs, @Nullable HeartbeatResponse response) {
            if (isStopped || !member.equals(id) || to != request) {
                return;
            }
            request++; // a second copy of it is late, too
            if (response == null) {
                dropAll();
                join();
                return;
            }
            validUntilMs = Math.max(validUntilMs, sentMs + SESSION_MS);
            seenVersion = response.getVersion();
            Map<TopicPartition, Long> mine = new HashMap<>();
            response.getAssignedList()
                    .forEach(one -> mine.put(
                            one.getOwnership().getPartition(),
                            one.getOwnership().getOwnershipEpoch()));
            for (Map.Entry<TopicPartition, Long> has : held.entrySet()) {
                if (!has.getValue().equals(mine.get(has.getKey())) && !dropping.contains(has.getKey())) {
                    dropping.add(has.getKey());
                }
            }
            mine.forEach((partition, epoch) -> {
                if (!held.containsKey(partition)) {
                    held.put(partition, epoch);
                }
            });
        }

        void dropOne() {
            if (!dropping.isEmpty()) {
                held.remove(dropping.remove(random.nextInt(dropping.size())));
            }
        }

        void dropAll() {
            held.clear();
            dropping.clear();
        }

        void commit() {
            ConsumerGroupState state = table.state(GROUP);
            if (state == null || held.isEmpty()) {
                return;
            }
            List<TopicPartition> all = new ArrayList<>(held.keySet());
            TopicPartition partition = all.get(random.nextInt(all.size()));
            Topic topic = topics.get(partition.getTopic());
            long epoch = held.get(partition);
            boolean mustSucceed = topic != null
                    && state.heldBy(id).stream()
                            .anyMatch(one -> one.name().equals(new PartitionName(topic.id(), partition.getPartition()))
                                    && one.epoch() == epoch);
            ConsumerGroupCommit.Builder commit = ConsumerGroupCommit.newBuilder();
            if (random.nextBoolean()) {
                commit.setTransaction(transaction);
            }
            ConsumerGroupResult result = apply(ConsumerGroupOperation.newBuilder()
                    .setGroup(GROUP)
                    .setCommit(commit.setMember(id)
                            .addOwnerships(OwnedPartition.newBuilder()
                                    .setTopicId(topic == null ? 0 : topic.id())
                                    .setPartition(partition.getPartition())
                                    .setOwnershipEpoch(epoch))
                            .addOffsets(random.nextInt(1000)))
                    .build());
            if (mustSucceed) {
                commits++;
                assertThat(result.getRefusedCount()).as("refused").isZero();
            }
        }

        void leave(boolean keepPlace) {
            dropAll();
            isStopped = true;
            String me = id;
            network.add(() -> apply(ConsumerGroupOperation.newBuilder()
                    .setGroup(GROUP)
                    .setLeave(ConsumerGroupLeave.newBuilder().setMember(me).setKeepPlace(keepPlace))
                    .build()));
        }
    }

    ConsumerGroupWorld(long seed) {
        random = new Random(seed);
        addTopic();
        for (int i = 0; i < 4; i++) {
            clients.add(new Client(i < 2 ? "static" : "")); // of two with one name, one has to wait
        }
    }

    int commits() {
        return commits;
    }

    void step() {
        Client client = clients.get(random.nextInt(clients.size()));
        switch (random.nextInt(21)) {
            case 0, 1, 2, 3, 4, 5 -> deliver(random.nextInt(Math.max(1, network.size())));
            case 6, 7 -> nowMs += random.nextInt(120);
            case 8, 9, 10, 11 -> act(client);
            case 12, 13 -> client.dropOne();
            case 14, 15 -> client.commit();
            case 16 -> rare(client);
            case 17 -> duplicate();
            case 18 -> client.endTransaction();
            default -> lead();
        }
        expireClients();
        check();
    }

    private void act(Client client) {
        if (client.isStopped) {
            client.join();
        }
        client.beat();
    }

    private void rare(Client client) {
        switch (random.nextInt(10)) {
            case 0 -> addTopic();
            case 1 -> {
                if (topics.size() > 1) {
                    topics.remove(topics.keySet().iterator().next());
                }
            }
            case 2 -> client.subscription = subscription();
            case 8 -> {
                List<String> same = subscription();
                clients.forEach(one -> one.subscription = same);
            }
            case 3 -> client.leave(random.nextBoolean());
            case 4 -> { // killed
                client.dropAll();
                client.isStopped = true;
            }
            case 5 -> seek();
            case 6 -> { // another leader
                term++;
                heardMs.clear();
                table = ConsumerGroupTable.of(rows(table));
            }
            case 7 -> {
                if (!network.isEmpty()) {
                    network.remove(random.nextInt(network.size()));
                }
            }
            default -> {
                // nothing
            }
        }
    }

    private List<String> subscription() {
        return random.nextBoolean() ? List.of("t*") : List.of("t1*", "t2*");
    }

    private void addTopic() {
        String name = "t" + nextTopicId;
        topics.put(name, new Topic(nextTopicId++, name, 1 + random.nextInt(5)));
    }

    private void seek() {
        Topic topic = topics.values().iterator().next();
        apply(ConsumerGroupOperation.newBuilder()
                .setGroup(GROUP)
                .setSeek(ConsumerGroupSeek.newBuilder()
                        .addOffsets(OffsetRow.newBuilder()
                                .setTopicId(topic.id())
                                .setPartition(random.nextInt(topic.partitions()))
                                .setOffset(random.nextInt(1000))))
                .build());
    }

    private void deliver(int which) {
        if (!network.isEmpty()) {
            network.remove(which).run();
        }
    }

    private void duplicate() {
        if (!network.isEmpty()) {
            network.add(network.get(random.nextInt(network.size())));
        }
    }

    // ---- the leader

    private interface Hearing {
        void hear(@Nullable HeartbeatResponse response);
    }

    private void answer(HeartbeatRequest request, Hearing to) {
        long receivedMs = nowMs;
        Heartbeat heartbeat = new Heartbeat(request, CONFIG, true, false, receivedMs, System.nanoTime());
        try {
            ConsumerGroupOperation needed = heartbeat.needs(table, this);
            while (needed != null) {
                if (apply(needed).getInstanceInUse()) {
                    return; // it will ask again
                }
                needed = heartbeat.needs(table, this);
            }
        } catch (Refusal e) {
            to.hear(null);
            return;
        }
        heardMs.merge(request.getMemberId(), receivedMs, Math::max);
        if (isCalm || random.nextInt(4) > 0) {
            to.hear(heartbeat.answer(table));
        }
    }

    /** A round of what the coordinator does by itself. */
    private void lead() {
        ConsumerGroupState state = table.state(GROUP);
        if (state == null) {
            return;
        }
        for (GroupMember member : List.copyOf(state.members())) {
            long heard = heardMs.computeIfAbsent(member.id(), m -> nowMs);
            if (nowMs - heard > SESSION_MS) {
                apply(ConsumerGroupOperation.newBuilder()
                        .setGroup(GROUP)
                        .setLeave(ConsumerGroupLeave.newBuilder()
                                .setMember(member.id())
                                .setTerm(term))
                        .build());
            }
        }
        ConsumerGroupTopics changed = subscriptions.change(state);
        if (changed != null) {
            apply(ConsumerGroupOperation.newBuilder()
                    .setGroup(GROUP)
                    .setTopics(changed)
                    .build());
        } else if (state.isUnassigned()) {
            apply(ConsumerGroupOperation.newBuilder()
                    .setGroup(GROUP)
                    .setAssign(subscriptions.problem(state).solve())
                    .build());
        }
    }

    private ConsumerGroupResult apply(ConsumerGroupOperation operation) {
        ConsumerGroupCommand command =
                ConsumerGroupCommand.newBuilder().addOperations(operation).build();
        Map<PartitionName, Long> epochs = partitions().collect(Collectors.toMap(Ownership::name, Ownership::epoch));
        ConsumerGroupResult result = table.apply(command, entry()).get(0);
        assertThat(partitions().filter(one -> one.epoch() != epochs.getOrDefault(one.name(), 0L)))
                .as("partitions that a member starts to read")
                .noneMatch(Ownership::hasStaged);
        if (random.nextInt(10) == 0) { // it restarts
            follower = ConsumerGroupTable.of(rows(follower));
        }
        assertThat(follower.apply(command, entry()).get(0))
                .as("on the follower")
                .isEqualTo(result);
        assertThat(rows(follower)).as("on the follower").isEqualTo(rows(table));
        return result;
    }

    private AppliedEntry entry() {
        return new AppliedEntry(1, term, nowMs, 0, 0, transactions);
    }

    private static List<ConsumerGroupRow> rows(ConsumerGroupTable of) {
        ConsumerGroupRow row = of.row(GROUP);
        return row == null ? List.of() : List.of(row);
    }

    private Stream<Ownership> partitions() {
        return table.states().stream().flatMap(state -> state.partitions().stream());
    }

    // ---- what must hold

    private void expireClients() {
        for (Client client : clients) {
            if (!client.isStopped && nowMs >= client.validUntilMs) {
                client.dropAll();
                if (!client.patient) {
                    client.join();
                }
            }
        }
    }

    private void check() {
        Map<TopicPartition, String> holders = new HashMap<>();
        for (Client client : clients) {
            for (TopicPartition partition : client.held.keySet()) {
                String other = holders.put(partition, client.id);
                assertThat(other)
                        .as("holder of %s besides %s", partition, client.id)
                        .isNull();
            }
        }
    }

    /** Messages are no longer lost, and no member joins or leaves: each partition gets its owner. */
    void calm() {
        isCalm = true;
        network.clear();
        clients.forEach(Client::endTransaction);
        for (int round = 0; round < 60; round++) {
            nowMs += SESSION_MS / 4;
            for (Client client : clients) {
                act(client);
                while (!network.isEmpty()) {
                    deliver(0);
                }
                while (!client.dropping.isEmpty()) {
                    client.dropOne();
                }
            }
            lead();
            lead();
            expireClients();
            check();
        }
        ConsumerGroupState state = Objects.requireNonNull(table.state(GROUP));
        Map<TopicPartition, Client> holders = new HashMap<>();
        clients.forEach(client -> client.held.keySet().forEach(partition -> holders.put(partition, client)));
        for (Topic topic : topics.values()) {
            for (int p = 0; p < topic.partitions(); p++) {
                TopicPartition partition = TopicPartition.newBuilder()
                        .setTopic(topic.name())
                        .setTopicId(topic.id())
                        .setPartition(p)
                        .build();
                boolean wanted = clients.stream() // that are members; one may wait for its name
                        .map(client -> state.member(client.id))
                        .anyMatch(member -> member != null && member.subscribes(topic.name()));
                assertThat(holders.containsKey(partition))
                        .as("%s is in hand at the end", partition)
                        .isEqualTo(wanted);
            }
        }
    }

    // ---- topics

    @Override
    public @Nullable Topic topic(String name) {
        return topics.get(name);
    }

    @Override
    public Collection<Topic> topicsWithPrefix(String prefix) {
        return topics.values().stream()
                .filter(topic -> topic.name().startsWith(prefix))
                .toList();
    }

    @Override
    public Set<String> racks(Topic topic, int partition) {
        return Set.of();
    }

    @Override
    public Map<Integer, Parent> parents(Topic topic) {
        return Map.of();
    }

    @Override
    public boolean isDeleted(long topicId) {
        return topics.values().stream().noneMatch(topic -> topic.id() == topicId);
    }

    @Override
    public long nextTopicId() {
        return nextTopicId;
    }
}

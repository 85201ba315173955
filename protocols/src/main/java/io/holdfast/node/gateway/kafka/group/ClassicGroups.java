package io.holdfast.node.gateway.kafka.group;

import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import io.holdfast.consensus.Refusal;
import io.holdfast.node.request.RepeatedTask;
import io.holdfast.protocols.kafka.GatewayGenerations;
import io.holdfast.protocols.kafka.GatewayGenerations.LedShard;
import io.holdfast.protocols.kafka.GatewayGroups;
import io.holdfast.protocols.kafka.GatewayGroups.Interest;
import io.holdfast.protocols.kafka.KafkaContext;
import io.holdfast.protocols.kafka.MemberMemory;
import io.holdfast.protocols.kafka.StoredGeneration;
import io.holdfast.record.WallClock;
import io.holdfast.v1.ConsumerGroupMember;
import io.holdfast.v1.TopicPartition;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The classic groups that this node coordinates. Each method first drops the groups of the shards whose term is over, and reads those of the
 * shards that the node has begun to lead. So no caller sees a group without the members that the last coordinator has stored. Any thread.
 */
public final class ClassicGroups implements GatewayGroups.Members, AutoCloseable {
    private static final long TICK_MS = 100;
    /** The generations of a new group begin at the seconds since then, so that they are higher than those of an earlier one. */
    private static final Instant GENERATIONS_SINCE = Instant.parse("2026-01-01T00:00:00Z");

    private final GatewayGroups coordinated;
    private final GatewayGenerations generations;
    private final MemberMemory memory;
    private final Executor executor;
    private final Map<String, Coordinated> groups = new ConcurrentHashMap<>();
    private final Set<LedShard> shards = ConcurrentHashMap.newKeySet();
    private final EmptyGroups emptied = new EmptyGroups();
    private final RepeatedTask ticks;

    /** A group during one term of its shard. */
    private static final class Coordinated {
        final String name;
        final LedShard shard;
        final ClassicGroup group;
        /** That of the members, or of the last ones until their end is stored. */
        String protocolType;

        long storedRevision;
        /** The one write that is in flight. */
        @Nullable
        CompletableFuture<Void> write;

        Coordinated(String name, LedShard shard, ClassicGroup group) {
            this.name = name;
            this.shard = shard;
            this.group = group;
            this.protocolType = group.protocolType();
        }
    }

    public ClassicGroups(KafkaContext gateway) {
        this.coordinated = gateway.groups();
        this.generations = gateway.generations();
        this.memory = gateway.memberMemory();
        this.executor = gateway.executor();
        coordinated.setOutsideMembers(this, this::interests);
        this.ticks = new RepeatedTask(
                this::tick,
                () -> !groups.isEmpty() || !shards.equals(generations.ledShards()),
                TICK_MS,
                executor,
                gateway.timer());
    }

    // ---- leadership

    private Map<String, Coordinated> current() {
        Set<LedShard> led = generations.ledShards();
        if (shards.retainAll(led)) {
            groups.values().removeIf(one -> {
                boolean isOver = !led.contains(one.shard);
                if (isOver) {
                    one.group.close();
                }
                return isOver;
            });
        }
        Sets.difference(led, shards).immutableCopy().forEach(this::load);
        return groups;
    }

    private void load(LedShard shard) {
        Map<String, StoredGeneration> stored;
        try {
            stored = generations.read(shard);
        } catch (Refusal closedMeanwhile) {
            return;
        }
        stored.forEach((name, generation) -> {
            ClassicGroup group = ClassicGroup.of(generation, System.nanoTime());
            generation
                    .members()
                    .forEach(one -> group.setInterest(one.id(), coordinated.interest(name, one.readTopics())));
            groups.put(name, new Coordinated(name, shard, group));
        });
        shards.add(shard);
    }

    private @Nullable Coordinated findOrAdd(String name) {
        Coordinated known = current().get(name);
        if (known != null) {
            return known;
        }
        for (LedShard shard : shards) {
            if (generations.isIn(shard, name)) {
                int first = (int) GENERATIONS_SINCE.until(WallClock.now(), ChronoUnit.SECONDS);
                return groups.computeIfAbsent(name, same -> new Coordinated(name, shard, new ClassicGroup(first)));
            }
        }
        return null;
    }

    // ---- changes

    /** Completes when {@link #in} can find the group. Fails if another node coordinates it. */
    CompletableFuture<Void> activate(String name) {
        return generations.activate(name);
    }

    /** Runs an action whose answer need not wait for a write; null if this node does not lead the group's shard. */
    synchronized <T> @Nullable T in(String name, Function<ClassicGroup, T> action) {
        Coordinated one = findOrAdd(name);
        return one == null ? null : action.apply(one.group);
    }

    /**
     * Activates the group's shard, and runs an action on the group. Completes when the action has completed, and the group is stored as it was
     * then. Fails if this node does not coordinate the group.
     */
    <T> CompletableFuture<T> change(String name, Function<ClassicGroup, CompletableFuture<T>> action) {
        return activate(name).thenCompose(ok -> changeNow(name, action));
    }

    private synchronized <T> CompletableFuture<T> changeNow(
            String name, Function<ClassicGroup, CompletableFuture<T>> action) {
        Coordinated one = findOrAdd(name);
        if (one == null) {
            throw GatewayGenerations.notLeader();
        }
        CompletableFuture<T> answer = action.apply(one.group);
        if (!one.group.isEmpty()) {
            one.protocolType = one.group.protocolType();
            emptied.remove(name);
        }
        // On another thread, because a group completes the answers of its members in the middle of a change.
        return answer.thenComposeAsync(result -> store(one).thenApply(ok -> result), executor);
    }

    private synchronized CompletableFuture<Void> store(Coordinated one) {
        return store(one, one.group.revision());
    }

    private synchronized CompletableFuture<Void> store(Coordinated one, long revision) {
        if (one.storedRevision >= revision) {
            rememberIfEmptied(one);
            return CompletableFuture.completedFuture(null);
        }
        CompletableFuture<Void> write = one.write;
        if (write == null) {
            long latest = one.group.revision();
            write = generations
                    .write(one.shard, one.name, one.group.stored())
                    .whenCompleteAsync((ok, failure) -> written(one, failure == null ? latest : 0), executor);
            one.write = write;
        }
        return write.thenCompose(ok -> store(one, revision));
    }

    private void rememberIfEmptied(Coordinated one) {
        if (one.group.isEmpty() && !one.protocolType.isEmpty() && one.write == null) {
            if (!coordinated.isStored(one.name)) {
                emptied.add(one.name, one.protocolType, System.nanoTime());
            }
            one.protocolType = "";
        }
    }

    private synchronized void written(Coordinated one, long revision) {
        one.write = null;
        one.storedRevision = Math.max(one.storedRevision, revision);
    }

    /** Also repeats failed writes, and stores all groups once the feature level allows it. */
    private synchronized void tick() {
        long now = System.nanoTime();
        current().values().removeIf(one -> {
            // Others can have joined while the first member here did.
            if (!coordinated.storedMembers(one.name).isEmpty()) {
                one.group.close();
            }
            one.group.tick(now);
            if (!one.group.isEmpty()) { // a hibernation would end the term
                generations.activate(one.name);
            }
            return one.write == null && store(one).isDone() && one.group.isEmpty();
        });
        memory.set(groups.values().stream()
                .mapToLong(one -> one.name.length() + one.group.heapBytes())
                .sum());
    }

    // ---- questions

    /** Memory that the members of all groups take, about. */
    synchronized long bytes() {
        return groups.values().stream().mapToLong(one -> one.group.bytes()).sum();
    }

    @Override
    public synchronized Set<String> groups() {
        return Set.copyOf(withMembers().keySet());
    }

    private Map<String, ClassicGroup> withMembers() {
        return Maps.filterValues(Maps.transformValues(current(), one -> one.group), group -> !group.isEmpty());
    }

    @Override
    public synchronized boolean hasMembers(String group) {
        return withMembers().containsKey(group);
    }

    @Override
    public Map<ConsumerGroupMember, List<TopicPartition>> members(String group) {
        ClassicGroup.View view = view(group);
        return view == null ? Map.of() : ClassicAssignments.of(view);
    }

    private synchronized List<Interest> interests() {
        return withMembers().values().stream().flatMap(ClassicGroup::interests).toList();
    }

    synchronized List<Interest> interests(String name) {
        ClassicGroup group = withMembers().get(name);
        return group == null ? List.of() : group.interests().toList();
    }

    /** The groups that have members, by name. */
    synchronized Map<String, ClassicGroup.View> views() {
        return Map.copyOf(Maps.transformValues(withMembers(), ClassicGroup::view));
    }

    /** A group that has members; null if it has none here. */
    synchronized ClassicGroup.@Nullable View view(String name) {
        ClassicGroup group = withMembers().get(name);
        return group == null ? null : group.view();
    }

    /** Whether a member of a group may subscribe to a topic. */
    synchronized boolean isRead(String name, String topic) {
        ClassicGroup group = withMembers().get(name);
        return group != null && group.mayRead(topic);
    }

    /** The groups that recently lost their last member and are not stored, by name. */
    synchronized Map<String, ClassicGroup.View> emptyViews() {
        return emptied.views(System.nanoTime(), name -> !coordinated.isCoordinatedHere(name));
    }

    /** Forgets one of {@link #emptyViews}; false if the group is not among them. */
    synchronized boolean forgetEmpty(String name) {
        return emptied.remove(name);
    }

    @Override
    public void close() {
        ticks.close();
    }
}

package io.holdfast.node.gateway.kafka.group;

import io.holdfast.node.gateway.kafka.group.ClassicMember.Joining;
import io.holdfast.node.gateway.kafka.wire.KafkaErrors;
import io.holdfast.protocols.kafka.GatewayGroups.Interest;
import io.holdfast.protocols.kafka.StoredGeneration;
import io.holdfast.protocols.kafka.StoredGeneration.Phase;
import io.holdfast.protocols.kafka.StoredGeneration.Protocol;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The members of a group that uses Kafka's classic protocol: members join in rounds; then one of them, the leader, assigns partitions to all. What an
 * assignment contains is a matter of the clients. The caller stores the group before it sends a successful answer to a join or a sync.
 * Knows no clock and no thread: the caller passes the time, and calls one method at a time.
 */
final class ClassicGroup {
    /** Members that start together join in one round. */
    static final long FIRST_ROUND_NANOS = TimeUnit.MILLISECONDS.toNanos(300);

    static final int MEMBERS_MAX = 1_000;
    /** Each answer to the leader has the metadata of all members. */
    static final long BYTES_MAX = 4 << 20;

    private static final int MEMBER_HEAP_BYTES = 1_000;

    /**
     * @param members with their metadata for the protocol; only for the leader
     * @param isAssigned whether the assignments of the generation stay as they are. If so, the leader must not assign again
     */
    record Joined(
            short error,
            int generation,
            String protocolType,
            String protocol,
            String leader,
            String memberId,
            List<ClassicMember> members,
            boolean isAssigned) {
        static Joined failed(short error, String memberId) {
            return new Joined(error, -1, "", "", "", memberId, List.of(), false);
        }
    }

    /** @param assignment empty if it failed */
    record Synced(short error, String protocolType, String protocol, byte[] assignment) {
        static Synced failed(short error) {
            return new Synced(error, "", "", new byte[0]);
        }
    }

    /** What operators see. */
    record View(String state, String protocolType, String protocol, List<MemberView> members) {}

    /** @param metadata for the protocol that the group uses */
    record MemberView(String id, Joining said, byte[] metadata, byte[] assignment) {}

    private final Map<String, ClassicMember> members = new LinkedHashMap<>();
    private Phase phase = Phase.EMPTY;
    private int generation;
    private String protocol = "";
    private String leader = "";
    private long roundEndsNanos;
    /** Others may be about to join: the round lasts its time. */
    private boolean isFirstRound;

    private long revision;

    /** @param generationsFrom higher than the generations that other nodes have given to this group */
    ClassicGroup(int generationsFrom) {
        this.generation = generationsFrom;
    }

    /** Continues where another coordinator has stopped. Sessions, and a round that has begun, get their full time. */
    static ClassicGroup of(StoredGeneration stored, long nowNanos) {
        ClassicGroup group = new ClassicGroup(stored.number());
        group.phase = stored.phase();
        group.protocol = stored.protocol();
        group.leader = stored.leader();
        stored.members()
                .forEach(one -> group.members.put(one.id(), ClassicMember.of(one, stored.protocolType(), nowNanos)));
        if (group.phase == Phase.JOINING) {
            group.beginRound(nowNanos);
        }
        return group;
    }

    StoredGeneration stored() {
        return new StoredGeneration(
                generation,
                phase,
                protocolType(),
                protocol,
                leader,
                members.values().stream()
                        .filter(one -> one.isInGeneration)
                        .map(ClassicMember::stored)
                        .toList());
    }

    /** Counts the changes that must be stored: those of the generation, its members and their assignments. */
    long revision() {
        return revision;
    }

    boolean isEmpty() {
        return members.isEmpty();
    }

    /** Memory that the members take, about. */
    long bytes() {
        return members.values().stream()
                .mapToLong(one -> one.said.bytes() + one.assignment.length)
                .sum();
    }

    /** Roughly the heap that the members take. */
    long heapBytes() {
        return bytes() + (long) members.size() * MEMBER_HEAP_BYTES;
    }

    long growthBy(Joining said) {
        ClassicMember known = members.get(said.memberId());
        return known == null ? MEMBER_HEAP_BYTES + said.bytes() : said.bytes() - known.said.bytes();
    }

    long growthBy(Map<String, byte[]> assignments) {
        return members.values().stream()
                .mapToLong(one -> assignments.getOrDefault(one.id, one.assignment).length - one.assignment.length)
                .sum();
    }

    /** Empty if there are no members. */
    String protocolType() {
        return members.isEmpty() ? "" : members.values().iterator().next().said.protocolType();
    }

    View view() {
        String state = switch (phase) {
            case EMPTY -> "Empty";
            case JOINING -> "PreparingRebalance";
            case ASSIGNING -> "CompletingRebalance";
            case STABLE -> "Stable";
        };
        return new View(
                state,
                protocolType(),
                phase == Phase.STABLE ? protocol : "",
                members.values().stream()
                        .map(one -> new MemberView(one.id, one.said, one.metadata(protocol), one.assignment))
                        .toList());
    }

    /** Completes when the round is over. */
    CompletableFuture<Joined> join(Joining said, long nowNanos) {
        if (!members.isEmpty() && !isCompatible(said)) {
            return CompletableFuture.completedFuture(
                    Joined.failed(KafkaErrors.INCONSISTENT_GROUP_PROTOCOL, said.memberId()));
        }
        ClassicMember earlier = replaceInstance(said);
        if (earlier != null && phase == Phase.STABLE && wantsTheSame(earlier.said, said)) {
            return CompletableFuture.completedFuture(resume(earlier, said, nowNanos));
        }
        ClassicMember member = members.get(said.memberId());
        boolean isKnown = member != null;
        if (member == null) {
            member = new ClassicMember(said, nowNanos);
            members.put(member.id, member);
        }
        boolean saysTheSame = isKnown && saysTheSame(member.said, said);
        member.said = said;
        member.heardNanos = nowNanos;
        if (saysTheSame && phase == Phase.STABLE && !member.id.equals(leader)) {
            return CompletableFuture.completedFuture(joined(member, true)); // it has missed the answer
        }
        CompletableFuture<Joined> before = member.joining;
        if (before != null) {
            before.complete(Joined.failed(KafkaErrors.REBALANCE_IN_PROGRESS, member.id));
        }
        CompletableFuture<Joined> result = new CompletableFuture<>();
        member.joining = result;
        if (phase != Phase.JOINING) {
            beginRound(nowNanos);
        }
        endRoundIfDue(nowNanos);
        return result;
    }

    /** Has no effect if the member could not join. */
    void setInterest(String memberId, Interest interest) {
        ClassicMember member = members.get(memberId);
        if (member != null) {
            member.interest = interest;
        }
    }

    Stream<Interest> interests() {
        return members.values().stream().map(one -> one.interest).filter(Objects::nonNull);
    }

    /** Whether the group has no room for what a member says. */
    boolean isFullFor(Joining said) {
        ClassicMember known = members.get(said.memberId());
        long others = bytes() - (known == null ? 0 : known.said.bytes());
        return (known == null && members.size() >= MEMBERS_MAX) || others + said.bytes() > BYTES_MAX;
    }

    /** Whether another process has taken the place of a member, by joining with the same instance and without a member id. */
    boolean isFenced(String memberId, @Nullable String instanceId) {
        return instanceId != null
                && !memberId.isEmpty()
                && !members.containsKey(memberId)
                && members.values().stream().anyMatch(one -> instanceId.equals(one.said.instanceId()));
    }

    /** Removes the member that a restarted process was before; null if there is none. */
    private @Nullable ClassicMember replaceInstance(Joining said) {
        if (said.instanceId() == null) {
            return null;
        }
        ClassicMember earlier = members.values().stream()
                .filter(one -> said.instanceId().equals(one.said.instanceId()) && !one.id.equals(said.memberId()))
                .findFirst()
                .orElse(null);
        if (earlier != null) {
            remove(earlier);
            answer(earlier, KafkaErrors.FENCED_INSTANCE_ID);
        }
        return earlier;
    }

    /** A restarted process gets its assignment back, and the other members notice nothing. */
    private Joined resume(ClassicMember earlier, Joining said, long nowNanos) {
        ClassicMember member = new ClassicMember(said, nowNanos);
        member.assignment = earlier.assignment;
        member.isInGeneration = true;
        members.put(member.id, member);
        if (earlier.id.equals(leader)) {
            leader = member.id;
        }
        return joined(member, true);
    }

    private boolean isCompatible(Joining said) {
        return members.values().stream()
                .filter(one -> !one.id.equals(said.memberId()))
                .allMatch(one -> one.said.protocolType().equals(said.protocolType())
                        && one.said.protocols().stream()
                                .anyMatch(known -> said.protocols().stream()
                                        .anyMatch(mine -> mine.name().equals(known.name()))));
    }

    /**
     * Whether a restarted process can keep its assignment. The bytes of its metadata do not tell: they also have the partitions and the
     * generation that the process knew. Only consumers have metadata with a known meaning.
     */
    private boolean wantsTheSame(Joining before, Joining now) {
        if (!before.protocolType().equals(now.protocolType())
                || now.protocols().stream().noneMatch(one -> one.name().equals(protocol))) {
            return false;
        }
        if (!now.protocolType().equals(KafkaGroupAdmin.CONSUMER)) {
            return true;
        }
        Set<String> topics = now.topics();
        return topics == null
                ? saysTheSame(before, now)
                : topics.equals(before.topics())
                        && before.protocols()
                                .get(0)
                                .name()
                                .equals(now.protocols().get(0).name());
    }

    /** Whether a member subscribes to a topic, or may do so because its subscription is not known. */
    boolean mayRead(String topic) {
        return members.values().stream()
                .map(one -> one.said.topics())
                .anyMatch(topics -> topics == null || topics.contains(topic));
    }

    private static boolean saysTheSame(Joining before, Joining now) {
        if (before.protocols().size() != now.protocols().size()) {
            return false;
        }
        for (int i = 0; i < before.protocols().size(); i++) {
            Protocol one = before.protocols().get(i);
            Protocol other = now.protocols().get(i);
            if (!one.name().equals(other.name()) || !Arrays.equals(one.metadata(), other.metadata())) {
                return false;
            }
        }
        return true;
    }

    private void beginRound(long nowNanos) {
        boolean isFirst = phase == Phase.EMPTY;
        phase = Phase.JOINING;
        long longest = members.values().stream()
                .mapToLong(one -> one.said.rebalanceNanos())
                .max()
                .orElse(0);
        roundEndsNanos = nowNanos + (isFirst ? FIRST_ROUND_NANOS : longest);
        for (ClassicMember member : members.values()) { // an assignment of the round before is of no use
            CompletableFuture<Synced> syncing = member.syncing;
            member.syncing = null;
            if (syncing != null) {
                syncing.complete(Synced.failed(KafkaErrors.REBALANCE_IN_PROGRESS));
            }
        }
        isFirstRound = isFirst;
    }

    private void endRoundIfDue(long nowNanos) {
        boolean haveAllJoined = members.values().stream().allMatch(one -> one.joining != null);
        if (phase != Phase.JOINING || (nowNanos - roundEndsNanos < 0 && (isFirstRound || !haveAllJoined))) {
            return;
        }
        List.copyOf(members.values()).stream()
                .filter(one -> one.joining == null)
                .forEach(this::remove);
        if (members.isEmpty()) {
            phase = Phase.EMPTY;
            return;
        }
        generation = generation == Integer.MAX_VALUE ? 1 : generation + 1;
        protocol = choose();
        if (!members.containsKey(leader)) {
            leader = members.keySet().iterator().next();
        }
        phase = Phase.ASSIGNING;
        revision++;
        for (ClassicMember member : members.values()) {
            CompletableFuture<Joined> joining = Objects.requireNonNull(member.joining);
            member.joining = null;
            member.heardNanos = nowNanos;
            member.assignment = new byte[0];
            member.isInGeneration = true;
            joining.complete(joined(member, false));
        }
    }

    /** The first one that all members know, in the order of the first member. */
    private String choose() {
        return members.values().iterator().next().said.protocols().stream()
                .map(Protocol::name)
                .filter(name -> members.values().stream()
                        .allMatch(one -> one.said.protocols().stream()
                                .anyMatch(known -> known.name().equals(name))))
                .findFirst()
                .orElse("");
    }

    private Joined joined(ClassicMember member, boolean isAssigned) {
        return new Joined(
                KafkaErrors.NONE,
                generation,
                member.said.protocolType(),
                protocol,
                leader,
                member.id,
                member.id.equals(leader) ? new ArrayList<>(members.values()) : List.of(),
                isAssigned);
    }

    /**
     * Takes the assignments of the leader, and completes with that of the member.
     *
     * @param assignments by member; empty unless the member is the leader
     */
    CompletableFuture<Synced> sync(String memberId, int ofGeneration, Map<String, byte[]> assignments, long nowNanos) {
        short error = check(memberId, ofGeneration, nowNanos);
        if (error != KafkaErrors.NONE) {
            return CompletableFuture.completedFuture(Synced.failed(error));
        }
        ClassicMember member = Objects.requireNonNull(members.get(memberId));
        if (phase == Phase.STABLE) {
            return CompletableFuture.completedFuture(synced(member));
        }
        if (assignments.values().stream().mapToLong(one -> one.length).sum() > BYTES_MAX) {
            return CompletableFuture.completedFuture(Synced.failed(KafkaErrors.GROUP_MAX_SIZE_REACHED));
        }
        CompletableFuture<Synced> result = new CompletableFuture<>();
        member.syncing = result;
        if (memberId.equals(leader)) {
            phase = Phase.STABLE;
            revision++;
            for (ClassicMember one : members.values()) {
                one.assignment = assignments.getOrDefault(one.id, new byte[0]);
                CompletableFuture<Synced> syncing = one.syncing;
                one.syncing = null;
                if (syncing != null) {
                    one.heardNanos = nowNanos;
                    syncing.complete(synced(one));
                }
            }
        }
        return result;
    }

    private Synced synced(ClassicMember member) {
        return new Synced(KafkaErrors.NONE, member.said.protocolType(), protocol, member.assignment);
    }

    /** Keeps a member alive, and says whether it has to join again. */
    short heartbeat(String memberId, int ofGeneration, long nowNanos) {
        return check(memberId, ofGeneration, nowNanos);
    }

    private short check(String memberId, int ofGeneration, long nowNanos) {
        ClassicMember member = members.get(memberId);
        if (member == null) {
            return KafkaErrors.UNKNOWN_MEMBER_ID;
        }
        member.heardNanos = nowNanos;
        if (ofGeneration != generation) {
            return KafkaErrors.ILLEGAL_GENERATION;
        }
        return phase == Phase.JOINING ? KafkaErrors.REBALANCE_IN_PROGRESS : KafkaErrors.NONE;
    }

    /**
     * Whether a member may commit offsets: also while others join, since it still has its partitions.
     *
     * @param memberId empty for a client that is no member, which may while there are none
     */
    short mayCommit(String memberId, int ofGeneration, long nowNanos) {
        if (memberId.isEmpty() && ofGeneration < 0) {
            return members.isEmpty() ? KafkaErrors.NONE : KafkaErrors.UNKNOWN_MEMBER_ID;
        }
        short error = check(memberId, ofGeneration, nowNanos);
        return error == KafkaErrors.REBALANCE_IN_PROGRESS ? KafkaErrors.NONE : error;
    }

    /** @param instanceId finds a member by its instance, if its id is empty */
    short leave(String memberId, @Nullable String instanceId, long nowNanos) {
        ClassicMember member = members.get(memberId);
        if (member == null && instanceId != null) {
            member = members.values().stream()
                    .filter(one -> instanceId.equals(one.said.instanceId()))
                    .findFirst()
                    .orElse(null);
        }
        if (member == null) {
            return KafkaErrors.UNKNOWN_MEMBER_ID;
        }
        remove(member);
        answer(member, KafkaErrors.UNKNOWN_MEMBER_ID);
        rebalance(nowNanos);
        return KafkaErrors.NONE;
    }

    private void remove(ClassicMember member) {
        members.remove(member.id);
        if (member.isInGeneration) {
            revision++;
        }
    }

    private static void answer(ClassicMember gone, short error) {
        if (gone.joining != null) {
            gone.joining.complete(Joined.failed(error, gone.id));
        }
        if (gone.syncing != null) {
            gone.syncing.complete(Synced.failed(error));
        }
    }

    private void rebalance(long nowNanos) {
        if (members.isEmpty()) {
            phase = Phase.EMPTY;
        } else if (phase != Phase.JOINING) {
            beginRound(nowNanos);
        }
        endRoundIfDue(nowNanos);
    }

    /** Removes members that have not been heard of for longer than their session, and ends a round whose time is over. */
    void tick(long nowNanos) {
        List<ClassicMember> silent = members.values().stream()
                .filter(one -> one.joining == null
                        && one.syncing == null
                        && nowNanos - one.heardNanos > one.said.sessionNanos())
                .toList();
        silent.forEach(this::remove);
        if (!silent.isEmpty()) {
            rebalance(nowNanos);
        }
        endRoundIfDue(nowNanos);
    }

    /** Removes all members, which then look for their coordinator. */
    void close() {
        for (ClassicMember member : List.copyOf(members.values())) {
            remove(member);
            answer(member, KafkaErrors.NOT_COORDINATOR);
        }
        phase = Phase.EMPTY;
    }
}

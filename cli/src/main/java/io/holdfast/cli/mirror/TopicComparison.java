package io.holdfast.cli.mirror;

import com.google.common.collect.Maps;
import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Parser;
import io.holdfast.cli.copy.QueueCopy;
import io.holdfast.cli.mirror.Mismatches.Value;
import io.holdfast.client.BackupCut;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.MirrorStatus.Role;
import io.holdfast.client.MirroredTopic;
import io.holdfast.client.QueueGroupConfig;
import io.holdfast.client.StreamState;
import io.holdfast.v1.SubscriptionEntry;
import io.holdfast.v1.TopicDefinition;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Compares the two descriptions of a topic. It reads no records. The target must be described before the source. */
record TopicComparison(MirroredTopic from, MirroredTopic to) {
    /** Whether the target has taken the place of the source, so that its clients can have added records and moved on. */
    boolean isPromoted() {
        return to.status().role() == Role.PROMOTED && new Lineage(from, to).isFollowing();
    }

    /** Where the records of the source end in a partition of the target. */
    long copiedEnd(int partition) {
        MirroredTopic.Partition target = to.partitions().get(partition);
        return isPromoted() ? target.promotedAt() : target.end();
    }

    /** Whether both sides have the partition, and have described it. */
    boolean isKnown(int partition) {
        return partition < partitions()
                && from.partitions().get(partition).problem().isEmpty()
                && to.partitions().get(partition).problem().isEmpty();
    }

    private int partitions() {
        return Math.min(from.partitions().size(), to.partitions().size());
    }

    List<Integer> knownPartitions() {
        return IntStream.range(0, partitions()).filter(this::isKnown).boxed().toList();
    }

    String subject() {
        return "topic " + from.name();
    }

    String subject(int partition) {
        return subject() + ", partition " + partition;
    }

    /** For a promotion. Empty if the starts, ends and counts agree. */
    String firstOtherExtent(HoldfastClient target, MirrorSource source) {
        Mismatches found = new Mismatches();
        compareExtent(target, source, found);
        return found.lines().findFirst().orElse("");
    }

    /** Compares the settings, and the starts, ends and counts. */
    void compare(HoldfastClient target, MirrorSource source, Mismatches found) {
        found.compareSettings(
                subject(),
                parse(TopicDefinition.parser(), from.definition()),
                parse(TopicDefinition.parser(), to.definition()));
        compareExtent(target, source, found);
    }

    private void compareExtent(HoldfastClient target, MirrorSource source, Mismatches found) {
        for (int p = 0; p < partitions(); p++) {
            MirroredTopic.Partition there = from.partitions().get(p);
            MirroredTopic.Partition here = to.partitions().get(p);
            if (!isKnown(p)) {
                found.add(subject(p), answer(there), answer(here));
                continue;
            }
            found.compareOffsets(subject(p) + ", end", there.end(), copiedEnd(p));
            // From its promotion on, a mirror keeps what the source deletes.
            if (here.start() > there.start() || !(isPromoted() || to.status().role() == Role.PROMOTING)) {
                found.compareOffsets(subject(p) + ", start", there.start(), here.start());
            }
        }
        // Only a stream loses records between its start and its end to a limit. Its count is final while both sides are
        // read-only.
        HoldfastClient other = source.client();
        if (other != null && isFrozenStream(from) && isFrozenStream(to)) {
            found.compare(subject() + ", count", count(other), count(target));
        }
    }

    private static Value answer(MirroredTopic.Partition partition) {
        return Value.of(partition.problem().isEmpty() ? "known" : "unknown (" + partition.problem() + ")");
    }

    private static boolean isFrozenStream(MirroredTopic topic) {
        return topic.status().isReadOnly() && topic.status().topic().config().stream() != null;
    }

    private String count(HoldfastClient cluster) {
        StreamState state = cluster.streams().describe(from.name());
        return state.records() + " records of " + state.bytes() + " bytes";
    }

    /** The target can have groups of its own. */
    void compareQueueGroups(Mismatches found) {
        Map<String, BackupCut.Queue> sources = byName(from);
        Map<String, BackupCut.Queue> targets = byName(to);
        sources.forEach((name, queue) -> {
            BackupCut.Queue copy = targets.get(name);
            found.compareSettings(groupSubject(name), config(queue), copy == null ? null : config(copy));
            if (copy != null) {
                found.compareSettings(groupSubject(name) + ", subscription", entry(from, name), entry(to, name));
                knownPartitions()
                        .forEach(p -> comparePositions(
                                groupSubject(name) + ", partition " + p,
                                queue.positions().get(p),
                                copy.positions().get(p),
                                found));
            }
        });
        to.status().queueGroups().stream()
                .filter(name -> targets.containsKey(name) && !sources.containsKey(name))
                .forEach(name -> found.comparePresence(groupSubject(name), false, true));
    }

    private String groupSubject(String group) {
        return subject() + ", queue group " + group;
    }

    private static Map<String, BackupCut.Queue> byName(MirroredTopic topic) {
        return Maps.uniqueIndex(topic.queueGroups(), queue -> queue.group().name());
    }

    /** The position takes the place of the start. */
    private static QueueGroupConfig config(BackupCut.Queue queue) {
        return queue.group().config().toBuilder().start(null).build();
    }

    private static @Nullable SubscriptionEntry entry(MirroredTopic topic, String group) {
        byte[] entry = topic.projects().get(topic.name() + "/" + group);
        return entry == null ? null : parse(SubscriptionEntry.parser(), entry);
    }

    private void comparePositions(
            String subject, BackupCut.QueuePosition source, BackupCut.QueuePosition target, Mismatches found) {
        boolean mayHaveMovedOn = isPromoted()
                && (target.floor() > source.floor()
                        || (target.floor() == source.floor()
                                && (source.settled().isEmpty()
                                        || !target.settled().isEmpty())));
        if (!mayHaveMovedOn && !QueueCopy.isSame(source, target)) {
            found.add(subject, position(source), position(target));
        }
    }

    /** The parts after the floor are opaque, so a checksum stands for them. */
    private static Value position(BackupCut.QueuePosition position) {
        Hasher rest = Hashing.crc32c().newHasher().putBytes(position.deadLetterState());
        position.settled().forEach(rest::putBytes);
        position.deadLetters().forEach(rest::putBytes);
        return new Value(
                "offset " + position.floor()
                        + (position.settled().isEmpty() ? "" : " and later settled records")
                        + " (state " + rest.hash() + ")",
                position.floor());
    }

    private static <T> T parse(Parser<T> parser, byte[] message) {
        try {
            return parser.parseFrom(message);
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException("the client has encoded an invalid message", e);
        }
    }
}

package io.holdfast.node.subject.service;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.hash.Hashing;
import com.google.common.io.BaseEncoding;
import com.google.common.primitives.Bytes;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import io.holdfast.consensus.Refusal;
import io.holdfast.subject.Subject;
import io.holdfast.subject.SubjectFilter;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.LongPredicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Where a subscriber is in the homes of its filters. It has only offsets: the filters and permissions of a request decide what is read, so
 * a changed position opens nothing. One thread at a time.
 *
 * <p>Its text is Base64 of these fields, in Protobuf's encoding without tags:
 *
 * <pre>
 * version | hash of cluster and filters (4 bytes) | since | first new topic | topic of last values | last subject
 * | number of topics | for each: id, minus the one before | number of partitions | for each: next offset + 1
 * | CRC-32C (4 bytes)
 * </pre>
 */
final class SubscriberPosition {
    /** Of all topics together. The text has up to 8 characters for each. */
    static final int PARTITIONS_MAX = 4_096;

    /** The offset of a partition until it has been looked up. */
    static final long UNKNOWN = -1;

    private static final int VERSION = 1;
    private static final int CHARACTERS_MAX = 128 << 10;
    private static final long SINCE_MS_MAX = 253_402_300_799_000L;
    private static final BaseEncoding BASE64 = BaseEncoding.base64Url().omitPadding();

    private final int scope;
    private final long sinceMs;
    private final SortedMap<Long, SortedMap<Integer, Long>> topics = new TreeMap<>();
    private long firstNewTopic = Long.MAX_VALUE;
    private long lastValuesTopic;
    private @Nullable Subject lastSubject;

    /**
     * @param scope see {@link #scope}
     * @param sinceMs the append time from which a topic is followed that exists already, and becomes a home later
     */
    SubscriberPosition(int scope, long sinceMs) {
        this.scope = scope;
        this.sinceMs = sinceMs;
    }

    /** Tells the positions of different subscriptions apart. The ids of topics have a meaning only in their cluster. */
    static int scope(String clusterId, List<SubjectFilter> filters) {
        String all = filters.stream().map(Object::toString).distinct().sorted().collect(Collectors.joining(" "));
        return Hashing.crc32c().hashString(clusterId + " " + all, UTF_8).asInt();
    }

    long sinceMs() {
        return sinceMs;
    }

    /** Topics with this id or a higher one are younger than the subscription, and are followed from their first record. */
    void knowTopicsBefore(long topicId) {
        firstNewTopic = topicId;
    }

    boolean has(long topicId) {
        return topics.containsKey(topicId);
    }

    /**
     * The next offsets of a topic, which the caller advances. Adds the partitions that are missing.
     *
     * @throws Refusal if these are too many partitions
     */
    SortedMap<Integer, Long> offsets(long topicId, int partitions) {
        long first = has(topicId) || topicId >= firstNewTopic ? 0 : UNKNOWN;
        SortedMap<Integer, Long> next = topics.computeIfAbsent(topicId, id -> new TreeMap<>());
        if (next.size() < partitions) {
            int all = topics.values().stream().mapToInt(Map::size).sum() - next.size() + partitions;
            if (all > PARTITIONS_MAX) {
                throw Refusal.invalid(
                        "use narrower filters, or subscribe live: the homes of these filters have more than "
                                + PARTITIONS_MAX + " partitions");
            }
            for (int partition = next.size(); partition < partitions; partition++) {
                next.put(partition, first);
            }
        }
        return next;
    }

    void forget(LongPredicate isDeleted) {
        topics.keySet().removeIf(isDeleted::test);
    }

    /** The topics from this id on still have last values for the subscriber; 0 if none has. */
    long lastValuesTopic() {
        return lastValuesTopic;
    }

    /** In {@link #lastValuesTopic}, the subject after which the last values continue. */
    @Nullable
    Subject lastSubject() {
        return lastSubject;
    }

    void continueLastValues(long topicId, @Nullable Subject after) {
        lastValuesTopic = topicId;
        lastSubject = after;
    }

    /** Letters, digits, dashes and underscores. */
    String text() {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try {
            CodedOutputStream out = CodedOutputStream.newInstance(bytes, 128);
            out.writeUInt32NoTag(VERSION);
            out.writeFixed32NoTag(scope);
            out.writeUInt64NoTag(sinceMs);
            out.writeUInt64NoTag(firstNewTopic);
            out.writeUInt64NoTag(lastValuesTopic);
            out.writeStringNoTag(lastSubject == null ? "" : lastSubject.toString());
            out.writeUInt32NoTag(topics.size());
            long before = 0;
            for (Map.Entry<Long, SortedMap<Integer, Long>> topic : topics.entrySet()) {
                out.writeUInt64NoTag(topic.getKey() - before);
                out.writeUInt32NoTag(topic.getValue().size());
                for (long offset : topic.getValue().values()) {
                    out.writeUInt64NoTag(offset + 1);
                }
                before = topic.getKey();
            }
            out.flush();
        } catch (IOException e) {
            throw new UncheckedIOException("memory cannot be written", e);
        }
        return BASE64.encode(withChecksum(bytes.toByteArray()));
    }

    private static byte[] withChecksum(byte[] fields) {
        return Bytes.concat(fields, Hashing.crc32c().hashBytes(fields).asBytes());
    }

    /** @throws Refusal if the text is not a position of this scope */
    static SubscriberPosition parse(String text, int scope) {
        try {
            check(text.length() <= CHARACTERS_MAX);
            byte[] bytes = BASE64.decode(text);
            byte[] fields = Arrays.copyOf(bytes, Math.max(0, bytes.length - Integer.BYTES));
            check(Arrays.equals(bytes, withChecksum(fields)));
            return read(CodedInputStream.newInstance(fields), scope);
        } catch (IOException | IllegalArgumentException e) {
            throw Refusal.invalid("continue after a position that a subscription has sent, unchanged: this is none");
        }
    }

    private static SubscriberPosition read(CodedInputStream in, int scope) throws IOException {
        check(in.readUInt32() == VERSION);
        if (in.readFixed32() != scope) {
            throw Refusal.invalid("subscribe without the position: it belongs to other filters, or to another cluster");
        }
        SubscriberPosition position = new SubscriberPosition(scope, in.readUInt64());
        position.firstNewTopic = in.readUInt64();
        position.lastValuesTopic = in.readUInt64();
        String subject = in.readStringRequireUtf8();
        position.lastSubject = subject.isEmpty() ? null : Subject.parse(subject);
        check(position.sinceMs >= 0 && position.sinceMs <= SINCE_MS_MAX && position.lastValuesTopic >= 0);
        long topicId = 0;
        int room = PARTITIONS_MAX;
        for (int left = in.readUInt32(); left != 0; left--) {
            long before = topicId;
            topicId += in.readUInt64();
            int partitions = in.readUInt32();
            check(topicId > before && partitions > 0 && partitions <= room);
            room -= partitions;
            SortedMap<Integer, Long> next = new TreeMap<>();
            while (next.size() < partitions) {
                long offset = in.readUInt64() - 1;
                check(offset >= UNKNOWN && offset < Long.MAX_VALUE);
                next.put(next.size(), offset);
            }
            position.topics.put(topicId, next);
        }
        check(in.isAtEnd());
        return position;
    }

    private static void check(boolean holds) throws IOException {
        if (!holds) {
            throw new IOException("not what a node writes");
        }
    }
}

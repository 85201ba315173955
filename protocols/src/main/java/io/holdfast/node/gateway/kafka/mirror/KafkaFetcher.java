package io.holdfast.node.gateway.kafka.mirror;

import io.holdfast.node.gateway.ForeignCluster.Fetched;
import io.holdfast.node.gateway.ForeignCluster.Place;
import io.holdfast.node.gateway.kafka.mirror.FetchConnections.Answer;
import io.holdfast.record.Compression;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InvalidMetadataException;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/**
 * Reads committed records. It does not use Kafka's consumer, which hides the compression of a batch, and limits a poll only by the number of
 * records. One thread polls.
 */
final class KafkaFetcher {
    /** A poll takes no further partition once it has so many bytes. */
    private static final int POLL_BYTES = 8 << 20;

    private final Map<String, Object> settings;
    private final Compression compression;
    private final Deque<Answer> answers = new ArrayDeque<>();
    private final Map<TopicPartition, Read> lastReads = new HashMap<>();
    private @Nullable FetchConnections connections;

    /** Where a read has ended, and under which leader. */
    private record Read(long next, Optional<Integer> leaderEpoch) {}

    /** @param compression NONE keeps that of each batch */
    KafkaFetcher(Map<String, Object> settings, Compression compression) {
        this.settings = settings;
        this.compression = compression;
    }

    List<Fetched> poll(Map<Place, Long> offsets) {
        if (answers.isEmpty()) {
            try {
                fetch(offsets);
            } catch (KafkaException e) {
                close();
                return offsets.keySet().stream()
                        .map(place -> Fetched.failed(place, KafkaSource.text(e)))
                        .toList();
            }
        }
        List<Fetched> fetched = new ArrayList<>();
        for (long bytes = 0; bytes < POLL_BYTES && !answers.isEmpty(); ) {
            Answer answer = answers.remove();
            Place place =
                    new Place(answer.partition().topic(), answer.partition().partition());
            Fetched one = offsets.getOrDefault(place, -1L) == answer.asked().fetchOffset ? read(place, answer) : null;
            if (one != null) {
                fetched.add(one);
                bytes += one.batches().values().stream()
                        .mapToLong(ByteBuffer::remaining)
                        .sum();
            }
        }
        return fetched;
    }

    private void fetch(Map<Place, Long> offsets) {
        if (connections == null) {
            connections = new FetchConnections(settings);
        }
        Map<TopicPartition, Long> wanted = new HashMap<>();
        offsets.forEach((place, offset) -> wanted.put(new TopicPartition(place.topic(), place.partition()), offset));
        answers.addAll(connections.poll(wanted));
    }

    /** Null if there is nothing new. */
    private @Nullable Fetched read(Place place, Answer answer) {
        Errors error = Errors.forCode(answer.data().errorCode());
        if (error.exception() instanceof InvalidMetadataException || error == Errors.UNKNOWN_LEADER_EPOCH) {
            return null;
        }
        if (error != Errors.NONE) {
            return Fetched.failed(place, error == Errors.OFFSET_OUT_OF_RANGE ? "" : error.message());
        }
        long from = answer.asked().fetchOffset;
        Optional<Integer> epoch = answer.asked().currentLeaderEpoch;
        Read last = lastReads.remove(answer.partition());
        if (last != null && last.next == from && !last.leaderEpoch.equals(epoch)) {
            return Fetched.failed(place, ""); // the new leader can have other records before this offset
        }
        Fetched fetched = new CommittedBatches(place, from, compression).of(answer.data());
        lastReads.put(answer.partition(), new Read(Math.max(from, fetched.next()), epoch));
        return fetched.next() == from ? null : fetched;
    }

    void close() {
        if (connections != null) {
            connections.close();
            connections = null;
        }
    }
}

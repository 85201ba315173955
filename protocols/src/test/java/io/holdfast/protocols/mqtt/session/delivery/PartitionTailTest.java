package io.holdfast.protocols.mqtt.session.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.consensus.memory.MemoryShare;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.node.log.RecordConversion;
import io.holdfast.node.subject.live.LiveMessage;
import io.holdfast.protocols.mqtt.session.client.Qos;
import io.holdfast.protocols.mqtt.session.delivery.TailReaders.Reader;
import io.holdfast.subject.SubjectFilter;
import io.holdfast.v1.StoredRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class PartitionTailTest {
    private static final TopicRow TOPIC =
            TopicRow.newBuilder().setName("t").setTopicId(1).build();
    private static final LogPage.Limit ALL = new LogPage.Limit(1_000, Integer.MAX_VALUE);

    private final TailReaders readers = new TailReaders();
    private final MemoryShare memory = MemoryShare.of(32 << 20);
    private final PartitionTail tail = new PartitionTail(10, readers, memory);
    private long next = 10;

    private Reader reader(String... filters) {
        Reader reader = new Reader();
        subscribe(reader, filters);
        return reader;
    }

    private void subscribe(Reader reader, String... filters) {
        readers.removeAll(reader);
        Stream.of(filters).forEach(filter -> readers.add(reader, SubjectFilter.parse(filter)));
    }

    private void append(String... subjects) {
        append(Qos.AT_LEAST_ONCE, "v", subjects);
    }

    private void append(Qos qos, String value, String... subjects) {
        List<StoredRecord> records = new ArrayList<>();
        for (String subject : subjects) {
            LiveMessage message = FakeConnection.message(subject, value, qos, false);
            records.add(StoredRecord.newBuilder()
                    .setOffset(next++)
                    .setRecord(RecordConversion.toApi(message.record(), message.subject(), null))
                    .build());
        }
        tail.append(TOPIC, records, next);
    }

    private LogPage read(Reader reader, long offset, LogPage.Limit limit) {
        return Objects.requireNonNull(tail.read(reader, offset, limit));
    }

    @Test
    void shouldWakeOnlyTheReadersOfAMatch() {
        Reader a = reader("a.>");
        Reader b = reader("b");
        CompletableFuture<Long> sleepOfA = tail.sleep(a, 10);
        CompletableFuture<Long> sleepOfB = tail.sleep(b, 10);

        append("c", "c");
        append(Qos.AT_MOST_ONCE, "v", "b");
        append("c", "a.1");

        assertThat(sleepOfA).isCompletedWithValue(13L);
        assertThat(tail.passed(a)).isZero();
        assertThat(sleepOfB).isNotDone();
        assertThat(tail.passed(b)).isEqualTo(15);
    }

    @Test
    void shouldGiveEachMessageOnceAndInOrderForOverlappingFilters() {
        Reader reader = reader("a.*", "*.1");
        reader("c");
        append("a.1", "b.1", "c", "a.2");
        append("a.1", "c");

        LogPage first = read(reader, 11, new LogPage.Limit(2, Integer.MAX_VALUE));
        LogPage second = read(reader, first.nextOffset(), ALL);

        assertThat(first.messages()).extracting(LoggedMessage::offset).containsExactly(11L, 13L);
        assertThat(second.messages()).extracting(LoggedMessage::offset).containsExactly(14L);
        assertThat(second.nextOffset()).isEqualTo(16);
    }

    @Test
    void shouldSendAReaderToTheLogForWhatItsNewFilterHasMissed() {
        Reader reader = reader("a");
        append("a", "b");

        subscribe(reader, "a", "b");
        append("b");

        assertThat(tail.read(reader, 10, ALL)).isNull();
        assertThat(read(reader, 12, ALL).messages()).hasSize(1);
    }

    @Test
    void shouldNotLetAReaderSleepBehindTheEnd() {
        Reader reader = reader("a");
        append("a");

        assertThat(tail.sleep(reader, 10)).isCompletedWithValue(10L);
        assertThat(tail.sleep(reader, 9)).isNull();
    }

    @Test
    void shouldSendReadersToTheLogWhileOtherPartitionsHaveAllMemory() {
        Reader reader = reader("a");
        CompletableFuture<Long> sleep = tail.sleep(reader, 10);
        memory.take(memory.bytesMax());

        append("a");

        assertThat(sleep).isCompletedWithValue(10L);
        assertThat(tail.read(reader, 10, ALL)).isNull();
        assertThat(memory.used()).isEqualTo(memory.bytesMax());
    }

    @Test
    void shouldKeepOnlyItsLimitAndFreeAllWhenClosed() {
        Reader reader = reader("a");
        String large = "x".repeat(1 << 20);
        for (int i = 0; i < 12; i++) {
            append(Qos.AT_LEAST_ONCE, large, "a");
        }
        CompletableFuture<Long> sleep = tail.sleep(reader, next);

        assertThat(memory.used()).isBetween(1L, PartitionTail.BYTES_MAX);
        assertThat(tail.read(reader, 10, ALL)).isNull();
        tail.close();
        assertThat(memory.used()).isZero();
        assertThat(sleep).isCompletedWithValue(next);
    }
}

package io.holdfast.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.holdfast.client.grpc.DeadLetterMessages;
import io.holdfast.client.grpc.RecordMessages;
import io.holdfast.record.DeadLetterTopics;
import io.holdfast.record.HeaderNames;
import io.holdfast.record.RecordHeader;
import io.holdfast.v1.CountDeadLettersRequest;
import io.holdfast.v1.CountDeadLettersResponse;
import io.holdfast.v1.DeadLetter;
import io.holdfast.v1.DeadLetterRedrivePlan;
import io.holdfast.v1.DeadLetterServiceGrpc;
import io.holdfast.v1.ListDeadLettersRequest;
import io.holdfast.v1.ListDeadLettersResponse;
import io.holdfast.v1.PlanDeadLetterPurgeRequest;
import io.holdfast.v1.PlanDeadLetterPurgeResponse;
import io.holdfast.v1.PlanDeadLetterRedriveRequest;
import io.holdfast.v1.PlanDeadLetterRedriveResponse;
import io.holdfast.v1.PurgeDeadLettersRequest;
import io.holdfast.v1.RedrivePlannedDeadLettersRequest;
import io.holdfast.v1.RedrivePlannedDeadLettersResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The dead letters of a queue group: records that failed for good. Methods block. Thread-safe.
 *
 * <p>If the group has a {@link QueueGroupConfig#deadLetterTopic}, {@link #stream}, {@link #countByReason} and redrives use its letters in
 * that topic. {@link #topicName}, {@link #list}, {@link #count} and {@link #purge()} always concern the group's own topic.
 */
public final class DeadLetters {
    private static final int PAGES_PER_SECOND = 10;

    private final UnaryCalls calls;
    private final TopicAdmin topics;
    private final QueueGroupAdmin groups;
    private final Function<ReaderSettings, Reader> readers;
    private final String topic;
    private final String group;

    DeadLetters(UnaryCalls calls, Function<ReaderSettings, Reader> readers, String topic, String group) {
        this.calls = calls;
        this.topics = new TopicAdmin(calls);
        this.groups = new QueueGroupAdmin(calls);
        this.readers = readers;
        this.topic = topic;
        this.group = group;
    }

    /** A dead letter as it is in the dead-letter topic. */
    public record Letter(ReceivedRecord record) {
        /** Value of the header {@code holdfast-dlq-NAME}, such as topic, partition, offset or reason; empty if it is absent. */
        public String header(String name) {
            for (RecordHeader header : record.headers()) {
                byte[] value = header.value();
                if (header.name().equals(HeaderNames.DEAD_LETTER_PREFIX + name) && value != null) {
                    return new String(value, UTF_8);
                }
            }
            return "";
        }

        private DeadLetter place() {
            return DeadLetter.newBuilder()
                    .setPartition(Integer.parseInt(header("partition")))
                    .setOffset(Long.parseLong(header("offset")))
                    .setNumber(Long.parseLong(header("number")))
                    .setLetterOffset(record.offset())
                    .build();
        }
    }

    /** Dead letters to redrive. Those that arrive later are not part of it. */
    public static final class RedrivePlan {
        private final DeadLetterRedrivePlan message;
        private final RedriveCounts counts;

        private RedrivePlan(DeadLetterRedrivePlan message, RedriveCounts counts) {
            this.message = message;
            this.counts = counts;
        }

        /** What the redrive does, unless the group or its topic changes before. */
        public RedriveCounts counts() {
            return counts;
        }
    }

    /** Dead letters to delete. Those that arrive later are not part of it. */
    public static final class DeletionPlan {
        private final PlanDeadLetterPurgeResponse message;

        private DeletionPlan(PlanDeadLetterPurgeResponse message) {
            this.message = message;
        }

        /** Their number, including those that were redriven. */
        public long letters() {
            return message.getLetters();
        }
    }

    /**
     * The present dead letters that a filter chooses, oldest first, including those that were redriven. The stream keeps one page in
     * memory. Fails if there are no dead letters and the group does not exist.
     */
    public Stream<Letter> stream(DeadLetterFilter filter) {
        ListDeadLettersRequest first = ListDeadLettersRequest.newBuilder()
                .setTopic(topic)
                .setName(group)
                .setFilter(DeadLetterMessages.toProto(filter))
                .build();
        Function<String, ListDeadLettersResponse> ask = token -> call(service ->
                service.listDeadLetters(first.toBuilder().setPageToken(token).build()));
        return Stream.iterate(
                        ask.apply(""),
                        Objects::nonNull,
                        page -> page.getNextPageToken().isEmpty() ? null : ask.apply(page.getNextPageToken()))
                .flatMap(page -> page.getLettersList().stream()
                        .map(stored -> new Letter(RecordMessages.fromProto(page.getDeadLetterTopic(), stored))));
    }

    /** Lets the node count the dead letters by reason. Fails if there are none and the group does not exist. */
    public DeadLetterCounts countByReason(DeadLetterFilter filter) {
        CountDeadLettersRequest.Builder request = CountDeadLettersRequest.newBuilder()
                .setTopic(topic)
                .setName(group)
                .setFilter(DeadLetterMessages.toProto(filter));
        CountDeadLettersResponse response;
        do {
            response = call(service -> service.countDeadLetters(request.build()));
            request.setCounts(response.getCounts());
        } while (!response.getCounts().getComplete());
        return DeadLetterMessages.fromProto(response);
    }

    /**
     * Makes a plan for {@link #redrive(RedrivePlan)}. Changes nothing.
     *
     * @param lettersMax the plan ends after this many dead letters that can be redriven; {@code Long.MAX_VALUE} for all
     */
    public RedrivePlan planRedrive(DeadLetterFilter filter, long lettersMax) {
        PlanDeadLetterRedriveRequest.Builder request = PlanDeadLetterRedriveRequest.newBuilder()
                .setTopic(topic)
                .setName(group)
                .setFilter(DeadLetterMessages.toProto(filter))
                .setLettersMax(lettersMax);
        RedriveCounts counts = RedriveCounts.NONE;
        PlanDeadLetterRedriveResponse page;
        do {
            page = call(service -> service.planDeadLetterRedrive(request.build()));
            counts = counts.plus(DeadLetterMessages.fromProto(page.getCounts(), page.getError()));
            request.setPageToken(page.getNextPageToken());
        } while (!page.getNextPageToken().isEmpty());
        return new RedrivePlan(page.getPlan(), counts);
    }

    /** Gives the dead letters of a plan back to the group, as fast as possible. A plan that is repeated redrives none of them twice. */
    public RedriveCounts redrive(RedrivePlan plan) throws InterruptedException {
        return redrive(plan, Integer.MAX_VALUE);
    }

    /** The same at a limited rate. */
    public RedriveCounts redrive(RedrivePlan plan, int lettersPerSecond) throws InterruptedException {
        if (lettersPerSecond < 1) {
            throw new IllegalArgumentException("choose at least 1 dead letter per second, not " + lettersPerSecond);
        }
        RedrivePlannedDeadLettersRequest.Builder request = RedrivePlannedDeadLettersRequest.newBuilder()
                .setTopic(topic)
                .setName(group)
                .setPlan(plan.message)
                .setPageSize(Math.max(1, lettersPerSecond / PAGES_PER_SECOND));
        RedriveCounts counts = RedriveCounts.NONE;
        do {
            long begun = System.nanoTime();
            RedrivePlannedDeadLettersResponse page;
            try {
                page = call(service -> service.redrivePlannedDeadLetters(request.build()));
            } catch (HoldfastException e) {
                throw request.getPageToken().isEmpty() ? e : e.afterFirstSteps();
            }
            counts = counts.plus(DeadLetterMessages.fromProto(page.getCounts(), page.getError()));
            request.setPageToken(page.getNextPageToken());
            long nanos = TimeUnit.SECONDS.toNanos(page.getCounts().getRedriven()) / lettersPerSecond;
            TimeUnit.NANOSECONDS.sleep(nanos - (System.nanoTime() - begun));
        } while (!request.getPageToken().isEmpty());
        return counts;
    }

    /** Makes a plan for {@link #purge(DeletionPlan)}. Changes nothing. Fails if there are no dead letters and the group does not exist. */
    public DeletionPlan planPurge() {
        PlanDeadLetterPurgeRequest request = PlanDeadLetterPurgeRequest.newBuilder()
                .setTopic(topic)
                .setName(group)
                .build();
        return new DeletionPlan(call(service -> service.planDeadLetterPurge(request)));
    }

    /** Deletes the dead letters of a plan, and returns their number. This cannot be undone. */
    public long purge(DeletionPlan plan) {
        PurgeDeadLettersRequest request = PurgeDeadLettersRequest.newBuilder()
                .setTopic(topic)
                .setName(group)
                .setPlan(plan.message.getPlan())
                .build();
        return call(service -> service.purgeDeadLetters(request)).getLetters();
    }

    private <T> T call(Function<DeadLetterServiceGrpc.DeadLetterServiceBlockingStub, T> request) {
        return calls.repeat(DeadLetterServiceGrpc::newBlockingStub, request);
    }

    /** Name of the dead-letter topic. */
    public String topicName() {
        return DeadLetterTopics.name(topic, group);
    }

    /**
     * All dead letters, including those that were redriven; none if the topic does not exist yet. They must fit into memory, unlike those
     * of {@link #stream}.
     */
    public List<Letter> list() {
        if (topic() == null) {
            return List.of();
        }
        List<Letter> letters = new ArrayList<>();
        try (Reader reader = readers.apply(ReaderSettings.of(topicName()))) {
            reader.forEach(record -> letters.add(new Letter(record)));
        }
        return letters;
    }

    private @Nullable Topic topic() {
        return topics.list(topicName()).stream()
                .filter(found -> found.name().equals(topicName()) && found.deadLetters())
                .findFirst()
                .orElse(null);
    }

    /** Gives dead letters back to the group, which leases each of them again once. Returns one result for each, in order. */
    public List<RedriveResult> redrive(List<Letter> letters) {
        return groups.redrive(topic, group, letters.stream().map(Letter::place).toList());
    }

    /** How many dead letters there are, including those that were redriven. */
    public long count() {
        TopicPartition partition = partition();
        return partition == null ? 0 : topics.countBefore(List.of(partition), Position.latest());
    }

    /** Deletes all dead letters and returns how many there were. This cannot be undone. */
    public long purge() {
        TopicPartition partition = partition();
        if (partition == null) {
            return 0;
        }
        long end = end(partition);
        long count = topics.countBefore(List.of(partition), Position.offset(end));
        topics.trim(partition, end);
        return count;
    }

    private long end(TopicPartition partition) {
        return topics.offset(partition, Position.latest());
    }

    private @Nullable TopicPartition partition() {
        Topic letters = topic();
        return letters == null ? null : new TopicPartition(letters.name(), 0, letters.id());
    }
}

package io.holdfast.node.log;

import com.google.protobuf.util.Durations;
import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.dedup.MessageId;
import io.holdfast.consensus.metadata.FeatureLevel;
import io.holdfast.consensus.metadata.MetadataImage;
import io.holdfast.consensus.partition.AppendLimits;
import io.holdfast.consensus.proposal.AppendResult;
import io.holdfast.consensus.proposal.BatchAppend.Ids;
import io.holdfast.consensus.proposal.BatchAppend.Terms;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.consensus.relay.RelayRules;
import io.holdfast.consensus.schedule.PreparedRecord;
import io.holdfast.consensus.schedule.SchedulePosition;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.node.metadata.ClusterState;
import io.holdfast.node.request.Errors;
import io.holdfast.node.request.Headers;
import io.holdfast.node.request.Principal;
import io.holdfast.record.Compression;
import io.holdfast.record.HeaderNames;
import io.holdfast.record.LogRecord;
import io.holdfast.record.RecordBatch;
import io.holdfast.record.RecordBatchBuilder;
import io.holdfast.record.WallClock;
import io.holdfast.v1.ItemError;
import io.holdfast.v1.PublishResult;
import io.holdfast.v1.Sequence;
import io.holdfast.v1.TopicConfig;
import io.holdfast.v1.WriteOutcome;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Accepts batches for partitions that this node leads. It appends a batch whole if possible. If the records are scheduled, or may be
 * duplicates by message id, it appends them one by one, each with its own producer sequence. Any thread.
 */
final class BatchPublisher {
    private static final int TIME_DIGITS_MAX = 15;
    /** A Raft entry has room for so many message ids besides the largest batch. */
    private static final int IDS_PER_BATCH_MAX = 2048;

    private final ClusterState state;
    private final AppendValidator appends;

    BatchPublisher(ClusterState state, AppendValidator appends) {
        this.state = state;
        this.appends = appends;
    }

    /**
     * The result for a batch of which at least a part was accepted.
     *
     * @param last result of the last part that was stored; the only one if the batch was appended whole
     * @param singles result of each record, some of which may have failed; null if the batch was appended whole
     * @param timestampMs what the records got instead of their own timestamps; null if they kept them
     */
    record Taken(
            AppendResult last,
            @Nullable List<PublishResult> singles,
            @Nullable Long timestampMs) {
        Taken(AppendResult last, @Nullable List<PublishResult> singles) {
            this(last, singles, null);
        }

        /** @throws Refusal if some of the records were not stored */
        Taken checkedWhole() {
            for (PublishResult single : singles == null ? List.<PublishResult>of() : singles) {
                if (single.hasError()) {
                    ItemError error = single.getError();
                    throw new Refusal(
                            error.getReason(),
                            WriteOutcome.WRITE_OUTCOME_UNKNOWN,
                            "some records of the batch are stored, but others are not: " + error.getMessage(),
                            null,
                            error.getMetadataMap());
                }
            }
            return this;
        }
    }

    /**
     * Accepts a batch.
     *
     * @param terms set by the sender. Its ids are those of {@link NodeBatch#sendIds}
     * @param scheduled whether each record has a header with the time at which it is due, or with the group that prepares it
     */
    CompletableFuture<Taken> take(
            Principal sender,
            GroupId group,
            ByteBuffer bytes,
            @Nullable Sequence sequence,
            Terms terms,
            boolean scheduled) {
        Long expectedOffset = terms.expectedOffset();
        if (scheduled && expectedOffset != null) {
            throw Refusal.invalid("remove the expected offset: a scheduled record has no offset yet");
        }
        RecordBatch sent =
                terms.transaction() == null ? new RecordBatch(bytes) : new RecordBatch(bytes).withoutTransactional();
        MetadataImage image = state.image();
        List<RecordBatch> accepted = appends.accept(image, group, sender, sent, sequence, scheduled);
        Terms decided = terms.withRelay(RelayRules.ofAccepted(
                image, group.topicId(), sequence == null ? 0 : sequence.getProducerId(), terms.skipsLive()));
        TopicConfig topic = config(group);
        long nowMs = WallClock.millis();
        List<RecordBatch> stamped = TimestampRules.apply(topic, accepted, nowMs);
        List<RecordBatch> parts = UserIdRules.apply(
                state.image(), group.topicId(), sender, DeadLetterRules.apply(state.image(), group.topicId(), stamped));
        RecordBatch batch = accepted.contains(sent) ? parts.get(0) : sent;
        if (!parts.equals(accepted)
                && parts.stream().mapToLong(RecordBatch::sizeInBytes).sum() > appends.storedBytesMax()) {
            throw BatchCheck.tooLarge(
                    "send smaller batches: with its new timestamps or headers, this one has more than "
                            + appends.storedBytesMax() + " bytes");
        }
        if (!topic.getStampAppendTime()) {
            return store(group, batch, parts, sequence, decided, scheduled);
        }
        return store(group, batch, parts, sequence, decided, scheduled)
                .thenApply(taken -> new Taken(
                        taken.last, taken.singles, taken.last.duplicate() ? taken.last.appendTimeMs() : nowMs));
    }

    /** @param parts the batch itself, or its parts */
    private CompletableFuture<Taken> store(
            GroupId group,
            RecordBatch batch,
            List<RecordBatch> parts,
            @Nullable Sequence sequence,
            Terms asked,
            boolean scheduled) {
        Ids sendIds = asked.ids();
        long windowMs = dedupWindowMs(config(group));
        Terms terms = windowMs == 0 && sendIds == null ? asked : checkingIds(asked);
        Long expectedOffset = terms.expectedOffset();
        if (!parts.contains(batch)) {
            if (scheduled || expectedOffset != null || (windowMs > 0 && hasIds(parts))) {
                throw BatchCheck.tooLarge(
                        "send smaller batches: with due times, message ids or an expected offset, a batch may have "
                                + appends.limits().batchBytesMax() + " bytes decompressed, and "
                                + RecordBatch.HEADERS_MAX + " headers");
            }
            return split(group, batch, parts, sequence, terms);
        }
        if (!scheduled && windowMs == 0 && sendIds == null) {
            return whole(group, batch, sequence, terms);
        }
        List<LogRecord> records = RecordConversion.decode(batch);
        if (scheduled) {
            records.replaceAll(record -> PreparedRules.accept(record, terms));
            checkScheduled(records);
        }
        List<@Nullable Long> dueMs = scheduled ? dueTimes(records) : Collections.nCopies(records.size(), null);
        Ids ids = ids(records, windowMs, sendIds);
        if (ids.windowMs() == 0 || ids.ids().stream().allMatch(MessageId::isNone)) {
            return scheduled
                    ? byRecord(group, batch, records, dueMs, sequence, terms, null)
                    : whole(group, batch, sequence, terms);
        }
        CompletableFuture<Void> answered = new CompletableFuture<>();
        boolean alone = appends.leader(group).messageIds().enter(ids.ids(), ids.windowMs(), answered);
        boolean mustSplit = records.size() > 1 && (!alone || records.size() > IDS_PER_BATCH_MAX);
        CompletableFuture<Taken> taken;
        if (scheduled || (mustSplit && expectedOffset == null)) {
            taken = byRecord(group, batch, records, dueMs, sequence, terms, ids);
        } else if (mustSplit) {
            taken = CompletableFuture.failedFuture(Refusal.invalid(
                    "send the records one by one: with an expected offset, a batch must not contain duplicates, or more than "
                            + IDS_PER_BATCH_MAX + " message ids"));
        } else {
            taken = whole(group, batch, sequence, terms.withIds(ids))
                    .thenApply(one -> records.size() > 1 ? one : new Taken(one.last, List.of(result(group, one.last))));
        }
        taken.whenComplete((ok, failure) -> answered.complete(null));
        return taken;
    }

    /** The terms for a partition that checks ids, still without the ids. */
    private Terms checkingIds(Terms asked) {
        Terms terms = asked.withIds(null);
        return state.image().supports(FeatureLevel.SIXTH) ? terms.keepingAllIds() : terms;
    }

    /** In a topic with a dedup window, the message id of a record takes the place of its send id. */
    private static Ids ids(List<LogRecord> records, long windowMs, @Nullable Ids sendIds) {
        if (windowMs == 0 && sendIds != null) {
            return sendIds;
        }
        List<MessageId> ids = new ArrayList<>(records.size());
        for (int i = 0; i < records.size(); i++) {
            MessageId own = id(records.get(i));
            ids.add(own.isNone() && sendIds != null ? sendIds.ids().get(i) : own);
        }
        return new Ids(ids, windowMs);
    }

    /** Only a single record can exceed the limit. */
    private void checkScheduled(List<LogRecord> records) {
        int bytesMax = appends.storedBytesMax();
        if (records.size() == 1 && RecordBatchBuilder.sizeInBytesMax(records.get(0)) > bytesMax) {
            throw BatchCheck.tooLarge(
                    "split the record, or remove its due time: a scheduled record may have " + bytesMax + " bytes");
        }
    }

    /** 0 if the topic does not check message ids. */
    static long dedupWindowMs(TopicConfig topic) {
        return topic.hasDedupWindow() ? Durations.toMillis(topic.getDedupWindow()) : 0;
    }

    private TopicConfig config(GroupId group) {
        TopicRow topic = state.image().topic(group.topicId());
        return topic == null ? TopicConfig.getDefaultInstance() : topic.getConfig();
    }

    private CompletableFuture<Taken> whole(GroupId group, RecordBatch batch, @Nullable Sequence sequence, Terms terms) {
        return appends.append(group, List.of(batch), sequence, terms).thenApply(result -> new Taken(result, null));
    }

    /** A gateway has admitted the bytes that were sent. Parts that are much larger must fit the node's limits by themselves. */
    private CompletableFuture<Taken> split(
            GroupId group, RecordBatch sent, List<RecordBatch> parts, @Nullable Sequence sequence, Terms terms) {
        long bytes = parts.stream().mapToLong(RecordBatch::sizeInBytes).sum();
        Terms ofParts = terms.withAdmitted(terms.isAdmitted() && bytes <= 2L * sent.sizeInBytes());
        return appends.append(group, parts, sequence, ofParts).thenApply(result -> new Taken(result, null));
    }

    private static boolean hasIds(List<RecordBatch> parts) {
        return parts.stream()
                .anyMatch(part -> RecordConversion.decode(part).stream()
                        .anyMatch(record -> record.header(HeaderNames.MESSAGE_ID) != null));
    }

    // ---- record by record

    /**
     * Appends the records one by one.
     *
     * @param ids null if message ids are not checked; otherwise already registered
     */
    private CompletableFuture<Taken> byRecord(
            GroupId group,
            RecordBatch batch,
            List<LogRecord> records,
            List<@Nullable Long> dueMs,
            @Nullable Sequence sequence,
            Terms common,
            @Nullable Ids ids) {
        // Charges all records at once; otherwise a retry would pay again for the stored ones and might never reach the
        // others.
        AppendLimits limits;
        try {
            limits = appends.leader(group).writes().limits();
            limits.pay(batch.sizeInBytes());
        } catch (Refusal e) {
            return CompletableFuture.failedFuture(e);
        }
        List<CompletableFuture<AppendResult>> parts = new ArrayList<>();
        for (int i = 0; i < records.size(); i++) {
            Sequence place = Sequences.part(sequence, i, 1);
            RecordBatch single = batch(records.get(i), place);
            Terms terms = ofRecord(i, place, common)
                    .withDueMs(dueMs.get(i))
                    .withNewPrepared(PreparedRules.isNew(records.get(i)))
                    .withScheduledInPayload(
                            single.sizeInBytes() > appends.limits().batchBytesMax());
            if (ids != null) {
                terms = terms.withIds(new Ids(ids.ids().subList(i, i + 1), ids.windowMs()));
            }
            parts.add(appends.append(group, List.of(single), place, terms));
        }
        limits.giveBackIfRefused(batch.sizeInBytes(), parts);
        return together(group, parts);
    }

    /**
     * The terms of one record of a batch. If the partition loses keys between two records, all or none must be stored, because the producer
     * sends the whole batch elsewhere if it is refused. So only the first record depends on the keys. With sequences, the others cannot be
     * stored without it.
     */
    static Terms ofRecord(int record, @Nullable Sequence sequence, Terms common) {
        Terms paid = common.asPaid();
        return record > 0 && sequence != null ? paid.withKeysVersion(null) : paid;
    }

    /** Combines the results of single records. Fails if no record is known to be stored; the outcome is then unknown if one may be. */
    static CompletableFuture<Taken> together(GroupId group, List<CompletableFuture<AppendResult>> parts) {
        return CompletableFuture.allOf(parts.toArray(CompletableFuture[]::new)).handle((ok, anyFailure) -> {
            List<PublishResult> singles = new ArrayList<>();
            AppendResult last = null;
            Refusal why = null;
            for (CompletableFuture<AppendResult> part : parts) {
                if (part.isCompletedExceptionally()) {
                    Refusal refusal = part.handle((result, failure) -> Errors.refusal(failure))
                            .join();
                    boolean isUncertain = refusal.outcome() != WriteOutcome.WRITE_OUTCOME_NOT_APPLIED;
                    why = why == null || isUncertain ? refusal : why;
                    singles.add(PublishResult.newBuilder()
                            .setPartition(group.partition())
                            .setError(Errors.item(refusal))
                            .build());
                } else {
                    last = part.join();
                    singles.add(result(group, last));
                }
            }
            if (last == null && why != null) {
                throw why;
            }
            return new Taken(Objects.requireNonNull(last, "there are no parts"), singles);
        });
    }

    private static RecordBatch batch(LogRecord record, @Nullable Sequence sequence) {
        RecordBatchBuilder builder = new RecordBatchBuilder(Compression.NONE);
        if (sequence != null) {
            builder.producer(sequence.getProducerId(), sequence.getEpoch(), sequence.getFirstSequence());
        }
        builder.add(record);
        return new RecordBatch(builder.build());
    }

    /** The result of one record. */
    private static PublishResult result(GroupId group, AppendResult result) {
        PublishResult.Builder one = PublishResult.newBuilder()
                .setPartition(group.partition())
                .setDuplicate(result.duplicate())
                .setAppendTime(Headers.timestamp(result.appendTimeMs()));
        Long dueMs = result.dueMs();
        if (!result.offsetUnknown()) {
            if (dueMs == null) {
                one.setOffset(result.firstOffset());
            } else {
                SchedulePosition position = new SchedulePosition(dueMs, result.firstOffset());
                one.setScheduleId(ScheduleId.of(group, position).toString());
            }
        }
        return one.build();
    }

    // ---- headers

    private static List<@Nullable Long> dueTimes(List<LogRecord> records) {
        long nowMs = WallClock.millis();
        List<@Nullable Long> times = new ArrayList<>();
        for (LogRecord record : records) {
            times.add(
                    PreparedRecord.isMarked(record)
                            ? SchedulePosition.NEVER_MS
                            : Math.max(0, RecordConversion.checkDeliverAt(deliverAt(record), nowMs)));
        }
        return times;
    }

    private static long deliverAt(LogRecord record) {
        byte[] value = record.header(HeaderNames.DELIVER_AT_MS);
        if (value != null && value.length <= TIME_DIGITS_MAX) {
            try {
                return Long.parseLong(new String(value, StandardCharsets.US_ASCII));
            } catch (NumberFormatException e) {
                // the refusal follows below
            }
        }
        throw Refusal.invalid("set the header " + HeaderNames.DELIVER_AT_MS
                + " of each record in a scheduled batch to its due time, in milliseconds since 1970");
    }

    /** The id of a prepared record counts at its commit. */
    private static MessageId id(LogRecord record) {
        return PreparedRecord.isMarked(record) ? MessageId.NONE : MessageId.of(record);
    }
}

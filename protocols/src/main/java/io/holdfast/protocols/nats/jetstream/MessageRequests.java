package io.holdfast.protocols.nats.jetstream;

import io.holdfast.consensus.FutureFailures;
import io.holdfast.node.request.RequestContext;
import io.holdfast.node.subject.live.LiveMessage;
import io.holdfast.protocols.nats.headers.HeaderSupport;
import io.holdfast.protocols.nats.headers.NatsHeaders;
import io.holdfast.record.LogRecord;
import io.holdfast.record.RecordHeader;
import io.holdfast.subject.Subject;
import io.holdfast.v1.DeleteRecordRequest;
import io.holdfast.v1.FindRecordsRequest;
import io.holdfast.v1.PurgeStreamRequest;
import io.holdfast.v1.Start;
import io.holdfast.v1.StoredRecord;
import io.holdfast.v1.StreamServiceGrpc;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongConsumer;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Answers the requests that get and delete messages. Any thread. */
final class MessageRequests {
    /** The memory that a get reserves at first. A larger message asks for more. */
    private static final int USUAL_BYTES = 8 << 10;

    private final JetStream jetStream;
    private final LongConsumer foundBytes;

    /** @param foundBytes learns the size of what each get has found */
    MessageRequests(JetStream jetStream, LongConsumer foundBytes) {
        this.jetStream = jetStream;
        this.foundBytes = foundBytes;
    }

    private CompletableFuture<Optional<StoredRecord>> find(RequestContext context, String topic, JsonNode request) {
        ApiJson.refuseIfSet(request, "batch", "multi_last", "up_to_seq", "up_to_time");
        long sequence = ApiJson.unsigned(request, "seq");
        String last = ApiJson.text(request, "last_by_subj");
        String next = ApiJson.text(request, "next_by_subj");
        String time = ApiJson.text(request, "start_time");
        if (last.isEmpty() == (sequence == 0 && next.isEmpty() && time.isEmpty())) {
            throw ApiError.badRequest();
        }
        FindRecordsRequest.Builder find = FindRecordsRequest.newBuilder()
                .setTopic(topic)
                .setRecordsMax(1)
                .setBytesMax(USUAL_BYTES)
                .setLast(!last.isEmpty())
                .setStart(Start.newBuilder().setOffset(Math.max(0, sequence - 1)));
        if (!time.isEmpty()) {
            find.getStartBuilder().setTime(ApiJson.parseTime(time));
        }
        boolean isBySubject = !(last + next).isEmpty();
        return jetStream
                .call(
                        context,
                        StreamServiceGrpc.getFindRecordsMethod(),
                        (isBySubject ? find.addSubjects(last + next) : find).build())
                .thenApply(found -> {
                    foundBytes.accept(found.getSerializedSize());
                    return found.getRecordsList().stream()
                            .filter(record -> isBySubject || !time.isEmpty() || record.getOffset() + 1 == sequence)
                            .findAny();
                });
    }

    CompletableFuture<ObjectNode> get(RequestContext context, String name, JsonNode request) {
        return jetStream.stream(context, name)
                .thenCompose(stream -> find(context, stream.topic(), request).thenApply(found -> {
                    StoredRecord stored = found.orElseThrow(() -> new ApiError(404, 10037, "no message found"));
                    ObjectNode reply = ApiJson.object();
                    ObjectNode message = reply.putObject("message")
                            .put("subject", Replies.subject(stored, stream.topic()))
                            .put("seq", stored.getOffset() + 1)
                            .put("time", ApiJson.time(stored.getAppendTime()));
                    Optional.ofNullable(NatsHeaders.write(Replies.headers(stored), HeaderSupport.UTF_8))
                            .ifPresent(block -> message.put("hdrs", block));
                    if (!stored.getRecord().getValue().isEmpty()) {
                        message.put("data", stored.getRecord().getValue().toByteArray());
                    }
                    return reply;
                }));
    }

    /**
     * Answers with the message itself, or with a status.
     *
     * @param subject of which the client wants the last message; empty if the body says what it wants
     */
    CompletableFuture<LiveMessage> getDirect(
            RequestContext context, String name, String subject, byte[] body, Subject replyTo) {
        return FutureFailures.caught(() -> jetStream.stream(context, name))
                .thenCompose(stream -> {
                    if (!stream.flag("allow_direct")) {
                        throw ApiError.streamNotFound();
                    }
                    if (!subject.isEmpty() && body.length > 0) {
                        throw ApiError.badRequest();
                    }
                    String topic = stream.topic();
                    return find(
                                    context,
                                    topic,
                                    subject.isEmpty()
                                            ? ApiJson.parse(body)
                                            : ApiJson.object().put("last_by_subj", subject))
                            .thenApply(found -> found.map(stored -> direct(stored, name, topic, replyTo))
                                    .orElseGet(() -> Replies.status(replyTo, "404 Message Not Found")));
                })
                .exceptionally(failure -> directFailure(failure, replyTo));
    }

    static LiveMessage directFailure(Throwable failure, Subject replyTo) {
        return Replies.status(
                replyTo,
                switch (ApiError.of(failure, 0).status()) {
                    case 400 -> "408 Bad Request";
                    case 403 -> "403 Permissions Violation";
                    case 500 -> "500 Request Failed";
                    default -> "503";
                });
    }

    private static LiveMessage direct(StoredRecord stored, String stream, String topic, Subject replyTo) {
        List<RecordHeader> own = List.of(
                Replies.header("Nats-Stream", stream),
                Replies.header("Nats-Subject", Replies.subject(stored, topic)),
                Replies.header("Nats-Sequence", stored.getOffset() + 1),
                Replies.header("Nats-Time-Stamp", ApiJson.time(stored.getAppendTime())));
        List<RecordHeader> headers = Replies.headers(stored);
        headers.removeIf(header -> own.stream().anyMatch(one -> one.name().equals(header.name())));
        headers.addAll(own);
        return new LiveMessage(
                replyTo,
                null,
                new LogRecord(0, null, stored.getRecord().getValue().toByteArray(), headers));
    }

    CompletableFuture<ObjectNode> delete(RequestContext context, String name, JsonNode request) {
        long sequence = ApiJson.unsigned(request, "seq");
        boolean erases = !ApiJson.flag(request, "no_erase");
        return unsealed(context, name)
                .thenCompose(topic -> jetStream.call(
                        context,
                        StreamServiceGrpc.getDeleteRecordMethod(),
                        DeleteRecordRequest.newBuilder()
                                .setTopic(topic)
                                .setOffset(sequence - 1)
                                .setErase(erases)
                                .build()))
                .thenApply(ok -> ApiJson.object().put("success", true));
    }

    CompletableFuture<ObjectNode> purge(RequestContext context, String name, JsonNode request) {
        PurgeStreamRequest.Builder purge = PurgeStreamRequest.newBuilder().setKeep(ApiJson.unsigned(request, "keep"));
        long sequence = ApiJson.unsigned(request, "seq");
        if (sequence > 0 && purge.getKeep() > 0) {
            throw ApiError.badRequest();
        }
        if (sequence > 0) {
            purge.setBeforeOffset(sequence - 1);
        }
        if (!ApiJson.text(request, "filter").isEmpty()) {
            purge.addSubjects(ApiJson.text(request, "filter"));
        }
        return unsealed(context, name)
                .thenCompose(topic -> jetStream.call(
                        context,
                        StreamServiceGrpc.getPurgeStreamMethod(),
                        purge.setTopic(topic).build()))
                .thenApply(purged -> ApiJson.object().put("success", true).put("purged", purged.getRecords()));
    }

    /** Completes with the name of the topic. */
    private CompletableFuture<String> unsealed(RequestContext context, String name) {
        return jetStream.stream(context, name).thenApply(stream -> {
            if (stream.flag("sealed")) {
                throw ApiError.sealed();
            }
            return stream.topic();
        });
    }
}

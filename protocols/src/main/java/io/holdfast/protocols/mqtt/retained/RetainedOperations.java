package io.holdfast.protocols.mqtt.retained;

import io.holdfast.consensus.Refusal;
import io.holdfast.internal.v1.FoundRetained;
import io.holdfast.internal.v1.ReadRetainedRequest;
import io.holdfast.internal.v1.ReadRetainedResponse;
import io.holdfast.internal.v1.RetainChange;
import io.holdfast.internal.v1.RetainedRow;
import io.holdfast.node.log.RecordConversion;
import io.holdfast.node.peer.GrpcFutures;
import io.holdfast.node.request.ApiService;
import io.holdfast.node.request.Errors;
import io.holdfast.node.request.Headers;
import io.holdfast.node.request.Need;
import io.holdfast.node.request.NodeContext;
import io.holdfast.node.request.Page;
import io.holdfast.node.request.RequestContext;
import io.holdfast.node.request.SubjectNames;
import io.holdfast.record.WallClock;
import io.holdfast.subject.InvalidSubjectException;
import io.holdfast.subject.Subject;
import io.holdfast.subject.SubjectFilter;
import io.holdfast.subject.SubjectPaths;
import io.holdfast.v1.Action;
import io.holdfast.v1.DeleteRetainedRequest;
import io.holdfast.v1.DeleteRetainedResponse;
import io.holdfast.v1.ListRetainedRequest;
import io.holdfast.v1.ListRetainedResponse;
import io.holdfast.v1.RestoreRetainedRequest;
import io.holdfast.v1.RestoreRetainedResponse;
import io.holdfast.v1.RetainedMessage;
import io.holdfast.v1.RetainedServiceGrpc;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The operations of RetainedService on retained MQTT messages, with their permissions. Any thread. */
final class RetainedOperations {
    private static final int PAGE_SIZE_DEFAULT = 100;
    private static final int MESSAGES_MAX = 1_000;

    private final NodeContext node;
    private final RetainedShards shards;
    private final RetainedMessages messages;

    RetainedOperations(NodeContext node, RetainedShards shards, RetainedMessages messages) {
        this.node = node;
        this.shards = shards;
        this.messages = messages;
    }

    ApiService service() {
        return ApiService.of(RetainedServiceGrpc.getServiceDescriptor())
                .unary(RetainedServiceGrpc.getListRetainedMethod(), this::list)
                .unary(RetainedServiceGrpc.getDeleteRetainedMethod(), this::delete)
                .unary(RetainedServiceGrpc.getRestoreRetainedMethod(), this::restore)
                .build();
    }

    /** A backup needs no permission on subjects in a cluster that has never retained a message. */
    private CompletableFuture<ListRetainedResponse> list(RequestContext context, ListRetainedRequest request) {
        String filter = request.getFilter().isEmpty() ? ">" : request.getFilter();
        checkToken(request.getPageToken());
        ReadRetainedRequest.Builder read = ReadRetainedRequest.newBuilder()
                .addFilters(SubjectNames.filter(filter).toString())
                .setAfter(request.getPageToken())
                .setMessagesMax(request.getPageSize() == 0 ? PAGE_SIZE_DEFAULT : Page.size(request.getPageSize()));
        if (request.hasValueBytesMax()) {
            read.setValueBytesMax(request.getValueBytesMax());
        }
        return (context.acceptsAnyReplica() ? CompletableFuture.completedFuture(shards.isKnown()) : shards.exists())
                .thenCompose(exists -> {
                    if (!exists) {
                        return CompletableFuture.completedFuture(ReadRetainedResponse.getDefaultInstance());
                    }
                    node.access().check(context, "ListRetained", Need.subject(Action.ACTION_CONSUME, filter));
                    return visiblePage(context, read.build());
                })
                .thenApply(page -> ListRetainedResponse.newBuilder()
                        .setHeader(node.headers().header())
                        .addAllMessages(page.getMessagesList().stream()
                                .map(RetainedOperations::toApi)
                                .toList())
                        .setNextPageToken(page.getNext())
                        .build());
    }

    /** A search can stop at a subject that does not match. The caller may not see that one, so it cannot be the token. */
    private CompletableFuture<ReadRetainedResponse> visiblePage(RequestContext context, ReadRetainedRequest read) {
        SubjectFilter filter = SubjectFilter.parse(read.getFilters(0));
        return (context.acceptsAnyReplica() ? shards.readAnyReplica(read) : shards.read(read)).thenCompose(page -> {
            if (page.getNext().isEmpty() || filter.matches(Subject.parse(page.getNext()))) {
                return CompletableFuture.completedFuture(page);
            }
            if (page.getMessagesCount() == 0) {
                return visiblePage(
                        context, read.toBuilder().setAfter(page.getNext()).build());
            }
            String last = page.getMessages(page.getMessagesCount() - 1).getSubject();
            return CompletableFuture.completedFuture(
                    page.toBuilder().setNext(last).build());
        });
    }

    private static void checkToken(String token) {
        try {
            if (!token.isEmpty()) {
                Subject.parse(token);
            }
        } catch (InvalidSubjectException e) {
            throw Refusal.invalid("use the page token of the response before: this one is invalid");
        }
    }

    private static RetainedMessage toApi(FoundRetained found) {
        RetainedMessage.Builder message = RetainedMessage.newBuilder()
                .setRecord(found.getRecord())
                .setRetainTime(Headers.timestamp(found.getRetainMs()))
                .setValueBytes(found.getValueBytes())
                .setCopied(found.getCopied())
                .setPath(SubjectPaths.path(Subject.parse(found.getSubject())));
        return (found.getExpireMs() == 0 ? message : message.setExpireTime(Headers.timestamp(found.getExpireMs())))
                .build();
    }

    private CompletableFuture<DeleteRetainedResponse> delete(RequestContext context, DeleteRetainedRequest request) {
        if (request.getFilter().isEmpty()) {
            throw Refusal.invalid("name the subject whose retained message to delete, or a filter such as sensors.>");
        }
        String filter = SubjectNames.filter(request.getFilter()).toString();
        Need need = Need.subject(Action.ACTION_PUBLISH, filter);
        node.access().checkToStore(context, "DeleteRetained", need);
        node.access().audit(context, "DeleteRetained", List.of(need));
        ReadRetainedRequest read = ReadRetainedRequest.newBuilder()
                .addFilters(filter)
                .setMessagesMax(MESSAGES_MAX)
                .setValueBytesMax(0)
                .build();
        return deleteFrom(context, read, 0)
                .thenApply(deleted -> DeleteRetainedResponse.newBuilder()
                        .setHeader(node.headers().header())
                        .setDeleted(deleted)
                        .build());
    }

    /** Deletes page by page, while the caller waits. */
    private CompletableFuture<Long> deleteFrom(RequestContext context, ReadRetainedRequest read, long before) {
        return shards.read(read)
                .thenCompose(page -> changeAll(page.getMessagesList().stream()
                                .map(found -> RetainChange.newBuilder()
                                        .setSubject(found.getSubject())
                                        .build())
                                .toList())
                        .thenComposeAsync(
                                deleted -> page.getNext().isEmpty() || context.isCancelled()
                                        ? CompletableFuture.completedFuture(before + deleted)
                                        : deleteFrom(
                                                        context,
                                                        read.toBuilder()
                                                                .setAfter(page.getNext())
                                                                .build(),
                                                        before + deleted)
                                                .exceptionally(Errors::afterChange),
                                node.executor()));
    }

    private CompletableFuture<Integer> changeAll(List<RetainChange> changes) {
        CompletableFuture<List<Boolean>> all =
                GrpcFutures.all(changes.stream().map(messages::change).toList());
        return (changes.size() > 1 ? all.exceptionally(Errors::afterChange) : all).thenApply(results ->
                (int) results.stream().filter(hasChanged -> hasChanged).count());
    }

    private CompletableFuture<RestoreRetainedResponse> restore(RequestContext context, RestoreRetainedRequest request) {
        if (request.getMessagesCount() > MESSAGES_MAX) {
            throw Refusal.invalid("restore at most " + MESSAGES_MAX + " retained messages at a time");
        }
        node.state().checkLoaded();
        List<RetainChange> changes = request.getMessagesList().stream()
                .map(message -> toChange(message, request.getReplace()))
                .toList();
        for (RetainChange change : changes) {
            node.access()
                    .checkToStore(context, "RestoreRetained", Need.subject(Action.ACTION_PUBLISH, change.getSubject()));
        }
        return changeAll(changes)
                .thenApply(restored -> RestoreRetainedResponse.newBuilder()
                        .setHeader(node.headers().header())
                        .setRestored(restored)
                        .build());
    }

    private static RetainChange toChange(RetainedMessage message, boolean replaces) {
        if (message.getRecord().getSubject().isEmpty()
                || message.getRecord().getValue().isEmpty()) {
            throw Refusal.invalid("give each retained message a subject and a value");
        }
        if (!message.getRecord().getPreparedBy().isEmpty()) {
            throw Refusal.invalid("remove prepared_by: a retained message cannot be prepared");
        }
        RetainedRow.Builder row = RetainedMessages.row(RecordConversion.toLog(message.getRecord(), WallClock.millis()));
        if (message.hasRetainTime()) {
            row.setRetainMs(Headers.millis(message.getRetainTime()));
        }
        if (message.hasExpireTime()) {
            row.setExpireMs(Math.max(1, Headers.millis(message.getExpireTime())));
        }
        return RetainChange.newBuilder()
                .setSubject(message.getRecord().getSubject())
                .setRow(row.setCopied(replaces))
                .setIfAbsent(!replaces)
                .build();
    }
}

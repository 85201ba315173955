package io.holdfast.node.queue.letters;

import io.holdfast.consensus.Refusal;
import io.holdfast.internal.v1.GroupRow;
import io.holdfast.node.request.AccessControl;
import io.holdfast.node.request.ApiService;
import io.holdfast.node.request.Headers;
import io.holdfast.node.request.Need;
import io.holdfast.node.request.RequestContext;
import io.holdfast.v1.Action;
import io.holdfast.v1.CountDeadLettersRequest;
import io.holdfast.v1.CountDeadLettersResponse;
import io.holdfast.v1.DeadLetterCounts;
import io.holdfast.v1.DeadLetterRange;
import io.holdfast.v1.DeadLetterRedrivePlan;
import io.holdfast.v1.DeadLetterServiceGrpc;
import io.holdfast.v1.ListDeadLettersRequest;
import io.holdfast.v1.ListDeadLettersResponse;
import io.holdfast.v1.PlanDeadLetterPurgeRequest;
import io.holdfast.v1.PlanDeadLetterPurgeResponse;
import io.holdfast.v1.PlanDeadLetterRedriveRequest;
import io.holdfast.v1.PlanDeadLetterRedriveResponse;
import io.holdfast.v1.PurgeDeadLettersRequest;
import io.holdfast.v1.PurgeDeadLettersResponse;
import io.holdfast.v1.RedrivePlannedDeadLettersRequest;
import io.holdfast.v1.RedrivePlannedDeadLettersResponse;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;

/** The operations of DeadLetterService. They keep nothing between two requests. Any thread. */
public final class DeadLetterOperations {
    private static final int PAGE_SIZE_MAX = 1_000;
    private static final int COUNTED_AT_ONCE = 10_000;

    private final Headers headers;
    private final AccessControl access;
    private final BiFunction<String, String, GroupRow> groups;
    private final LetterTopics topics;
    private final RedrivePages redrives;

    /** @param groups returns the group with a topic and a name, or throws the refusal */
    public DeadLetterOperations(
            Headers headers,
            AccessControl access,
            BiFunction<String, String, GroupRow> groups,
            LetterTopics topics,
            Redriver redriver) {
        this.headers = headers;
        this.access = access;
        this.groups = groups;
        this.topics = topics;
        this.redrives = new RedrivePages(topics, redriver);
    }

    /** The operations, by method. */
    public ApiService service() {
        return ApiService.of(DeadLetterServiceGrpc.getServiceDescriptor())
                .unary(DeadLetterServiceGrpc.getListDeadLettersMethod(), this::list)
                .unary(DeadLetterServiceGrpc.getCountDeadLettersMethod(), this::count)
                .unary(DeadLetterServiceGrpc.getPlanDeadLetterRedriveMethod(), this::planRedrive)
                .unary(DeadLetterServiceGrpc.getRedrivePlannedDeadLettersMethod(), this::redrive)
                .unary(DeadLetterServiceGrpc.getPlanDeadLetterPurgeMethod(), this::planPurge)
                .unary(DeadLetterServiceGrpc.getPurgeDeadLettersMethod(), this::purge)
                .build();
    }

    private CompletableFuture<ListDeadLettersResponse> list(RequestContext context, ListDeadLettersRequest request) {
        LetterTopic letters = readable(context, "ListDeadLetters", request.getTopic(), request.getName());
        ReasonFilter filter = new ReasonFilter(request.getFilter());
        return cursor(context, letters, request.getPageToken())
                .thenCompose(from -> topics.read(context, letters, from.range(), from.offset(), PAGE_SIZE_MAX)
                        .thenApply(slice -> filter.choose(slice, pageSize(request.getPageSize())))
                        .thenApply(page -> ListDeadLettersResponse.newBuilder()
                                .setHeader(headers.header())
                                .setDeadLetterTopic(letters.name())
                                .addAllLetters(page.letters().stream()
                                        .map(StoredDeadLetter::stored)
                                        .toList())
                                .setNextPageToken(from.at(page.nextOffset()).token())
                                .build()));
    }

    /** The permission for a group's own topic is checked before. That for a chosen topic depends on the metadata. */
    private LetterTopic readable(RequestContext context, String call, String topic, String group) {
        LetterTopic letters = topics.of(topic, group);
        if (letters.isChosen()) {
            access.check(context, call, Need.topic(Action.ACTION_CONSUME, letters.name()));
        }
        return letters;
    }

    private CompletableFuture<DeadLetterCursor> cursor(RequestContext context, LetterTopic letters, String token) {
        return token.isEmpty()
                ? range(context, letters).thenApply(DeadLetterCursor::first)
                : CompletableFuture.completedFuture(DeadLetterCursor.parse(token));
    }

    /** Dead letters outlive their group. If neither exists, a name is probably wrong, and the request fails. */
    private CompletableFuture<DeadLetterRange> range(RequestContext context, LetterTopic letters) {
        return topics.range(context, letters).thenApply(range -> {
            if (range.getFromOffset() == range.getBeforeOffset()) {
                GroupRow unused = groups.apply(letters.source(), letters.group());
            }
            return range;
        });
    }

    private static int pageSize(int asked) {
        return asked <= 0 ? PAGE_SIZE_MAX : Math.min(asked, PAGE_SIZE_MAX);
    }

    private CompletableFuture<CountDeadLettersResponse> count(RequestContext context, CountDeadLettersRequest request) {
        LetterTopic letters = readable(context, "CountDeadLetters", request.getTopic(), request.getName());
        ReasonFilter filter = new ReasonFilter(request.getFilter());
        CompletableFuture<DeadLetterCounts> begun =
                request.hasCounts() && !request.getCounts().getComplete()
                        ? CompletableFuture.completedFuture(request.getCounts())
                        : range(context, letters).thenApply(now -> continued(request.getCounts(), now));
        return begun.thenCompose(before -> topics.read(
                        context, letters, before.getRange(), before.getNextOffset(), COUNTED_AT_ONCE)
                .thenApply(slice -> CountDeadLettersResponse.newBuilder()
                        .setHeader(headers.header())
                        .setDeadLetterTopic(letters.name())
                        .setCounts(added(before, filter.choose(slice, COUNTED_AT_ONCE)))
                        .build()));
    }

    /** Earlier counts stay true as long as none of their letters is deleted. */
    private static DeadLetterCounts continued(DeadLetterCounts before, DeadLetterRange now) {
        boolean isTrue = before.getRange().getTopicId() == now.getTopicId()
                && before.getRange().getFromOffset() == now.getFromOffset();
        return (isTrue ? before.toBuilder() : DeadLetterCounts.newBuilder().setNextOffset(now.getFromOffset()))
                .setRange(now)
                .build();
    }

    private static DeadLetterCounts added(DeadLetterCounts before, LetterTopics.Slice slice) {
        ReasonCounts counts = new ReasonCounts(before);
        slice.letters().forEach(counts::add);
        return counts.toApi()
                .setRange(before.getRange())
                .setNextOffset(slice.nextOffset())
                .setComplete(slice.nextOffset() >= before.getRange().getBeforeOffset())
                .build();
    }

    private CompletableFuture<PlanDeadLetterRedriveResponse> planRedrive(
            RequestContext context, PlanDeadLetterRedriveRequest request) {
        GroupRow group = groups.apply(request.getTopic(), request.getName());
        LetterTopic letters = readable(context, "PlanDeadLetterRedrive", request.getTopic(), request.getName());
        DeadLetterRedrivePlan.Builder plan = DeadLetterRedrivePlan.newBuilder().setFilter(request.getFilter());
        if (request.hasLettersMax()) {
            plan.setLettersMax(request.getLettersMax());
        }
        return cursor(context, letters, request.getPageToken())
                .thenCompose(from -> redrives.plan(context, group, letters, plan.build(), from, PAGE_SIZE_MAX))
                .thenApply(page -> {
                    PlanDeadLetterRedriveResponse.Builder response = PlanDeadLetterRedriveResponse.newBuilder()
                            .setHeader(headers.header())
                            .setCounts(page.counts())
                            .setNextPageToken(page.next().token());
                    page.firstFailure().ifPresent(response::setError);
                    if (page.next().isAtEnd()) {
                        response.setPlan(plan.setRange(page.next().range()));
                    }
                    return response.build();
                });
    }

    private CompletableFuture<RedrivePlannedDeadLettersResponse> redrive(
            RequestContext context, RedrivePlannedDeadLettersRequest request) {
        GroupRow group = groups.apply(request.getTopic(), request.getName());
        LetterTopic letters = readable(context, "RedrivePlannedDeadLetters", request.getTopic(), request.getName());
        DeadLetterRedrivePlan plan = request.getPlan();
        if (!plan.hasRange()) {
            throw Refusal.invalid("set plan to the plan in the last page of PlanDeadLetterRedrive");
        }
        DeadLetterCursor from = request.getPageToken().isEmpty()
                ? DeadLetterCursor.first(plan.getRange())
                : DeadLetterCursor.parse(request.getPageToken());
        if (!from.range().equals(plan.getRange())) {
            throw Refusal.invalid("use the page_token of the previous page: this one belongs to another plan");
        }
        return redrives.run(context, group, letters, plan, from, pageSize(request.getPageSize()))
                .thenApply(page -> {
                    RedrivePlannedDeadLettersResponse.Builder response = RedrivePlannedDeadLettersResponse.newBuilder()
                            .setHeader(headers.header())
                            .setCounts(page.counts())
                            .setNextPageToken(page.next().token());
                    page.firstFailure().ifPresent(response::setError);
                    return response.build();
                });
    }

    private CompletableFuture<PlanDeadLetterPurgeResponse> planPurge(
            RequestContext context, PlanDeadLetterPurgeRequest request) {
        LetterTopic letters = topics.of(request.getTopic(), request.getName());
        if (letters.isChosen()) {
            throw Refusal.invalid("trim topic '" + letters.name()
                    + "' instead: the group has chosen it for its dead letters, and it can have other records too");
        }
        return range(context, letters)
                .thenCompose(range -> topics.count(context, letters, range)
                        .thenApply(count -> PlanDeadLetterPurgeResponse.newBuilder()
                                .setHeader(headers.header())
                                .setPlan(range)
                                .setLetters(count)
                                .build()));
    }

    private CompletableFuture<PurgeDeadLettersResponse> purge(RequestContext context, PurgeDeadLettersRequest request) {
        DeadLetterRange plan = request.getPlan();
        if (!request.hasPlan() || plan.getBeforeOffset() - plan.getFromOffset() < 0) {
            throw Refusal.invalid("set plan to the plan of PlanDeadLetterPurge");
        }
        LetterTopic letters = LetterTopic.own(request.getTopic(), request.getName());
        return topics.count(context, letters, plan)
                .thenCompose(count -> topics.trim(context, letters, plan)
                        .thenApply(ok -> PurgeDeadLettersResponse.newBuilder()
                                .setHeader(headers.header())
                                .setLetters(count)
                                .build()));
    }
}

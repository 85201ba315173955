package io.holdfast.node.queue.feed;

import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.ThreadPools;
import io.holdfast.consensus.WakeUps;
import io.holdfast.consensus.queue.QueuePolicy;
import io.holdfast.internal.v1.Candidate;
import io.holdfast.internal.v1.FeedTerms;
import io.holdfast.internal.v1.RollCallResponse;
import io.holdfast.node.message.ConsumerConnection;
import io.holdfast.node.message.ConsumerOptions;
import io.holdfast.node.message.ConsumerSelector;
import io.holdfast.node.message.Credit;
import io.holdfast.node.message.MessageReceiver;
import io.holdfast.node.message.QueueConsumer;
import io.holdfast.node.queue.feed.LeasedMessage.Settling;
import io.holdfast.record.WallClock;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.Outcome;
import io.holdfast.v1.QueueConfig;
import io.holdfast.v1.QueueOrder;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The consumers of one queue group on this node that have the same terms, as one member of the group. It takes records for them in batches, and
 * keeps the leases until they are settled. Its state is in memory, and belongs to its tasks. Any thread; no method blocks.
 */
public final class Feed {
    /** As the id of the single active consumer: it is on another node. */
    static final long NOBODY = -1;

    /** A call waits this long for a leader. Settlements are repeated even after that. */
    static final Duration PATIENCE = Duration.ofSeconds(30);

    static final long BYTES_IN_FLIGHT = 2 << 20;
    private static final long BYTES_PER_TAKE_MIN = 64 << 10;

    /** Accepts wait so long for others, to share a call and an entry. */
    static final Duration ACCEPT_WAIT = Duration.ofMillis(50);

    static final int ACCEPTS_WAITING_MAX = 1_000;

    final long groupId;
    final String member;
    final FeedTerms terms;
    final FeedLeaders leaders;
    final FeedConsumers registered;
    final Runnable wakeUp;
    final FeedDispatcher dispatcher;

    private final ConsumerSelector<FeedConsumer> consumers = new ConsumerSelector<>();
    private final FeedExecutor serial;
    private final List<LeaderClient> leaderClients = new CopyOnWriteArrayList<>();
    private final Queue<Settling> settlings = new ConcurrentLinkedQueue<>();

    private final AtomicInteger waitingAccepts = new AtomicInteger();
    private volatile boolean areSettlingsDue;
    private volatile boolean letsAcceptsWait;
    private int firstClient;

    /** Gives the refusal for the name of a queue; null while the feed runs. */
    private @Nullable Function<String, Refusal> ended;

    /** One message, and how many more were ready. */
    public record GetResult(LeasedMessage message, long remaining) {}

    /**
     * What can change about the group.
     *
     * @param letsAcceptsWait whether late accepts hold back no other records
     */
    record GroupSettings(int partitions, boolean hasSingleConsumer, boolean letsAcceptsWait) {
        static GroupSettings of(int partitions, QueueConfig config) {
            return new GroupSettings(
                    partitions,
                    config.getOrder() == QueueOrder.QUEUE_ORDER_EXCLUSIVE,
                    !QueuePolicy.keepsOrder(config.getOrder())
                            && config.getMemberInFlightMax() == 0
                            && config.getInFlightMax() >= 10 * ACCEPTS_WAITING_MAX);
        }
    }

    Feed(
            long groupId,
            GroupSettings groupSettings,
            String member,
            FeedTerms terms,
            FeedLeaders leaders,
            FeedExecutor serial) {
        this.terms = terms;
        this.groupId = groupId;
        this.member = member;
        this.leaders = leaders;
        this.serial = serial;
        wakeUp = ThreadPools.coalescing(serial, this::proceed);
        registered = new FeedConsumers(member, terms, consumers);
        dispatcher = new FeedDispatcher(consumers, wakeUp);
        updateSettings(groupSettings);
    }

    private void updateSettings(GroupSettings groupSettings) {
        consumers.setSingleActive(groupSettings.hasSingleConsumer);
        letsAcceptsWait = groupSettings.letsAcceptsWait;
        while (leaderClients.size() < (terms.hasBound() ? 1 : groupSettings.partitions)) {
            leaderClients.add(new LeaderClient(this, firstPartition() + leaderClients.size(), serial));
        }
    }

    /** Its leader admits the consumers. */
    int firstPartition() {
        return terms.getBound().getPartition();
    }

    /** Whether no message may overtake one that its consumer has returned. */
    boolean keepsOrder() {
        return terms.getSticky()
                || terms.getDominant()
                || QueuePolicy.keepsOrder(terms.getBound().getOrder());
    }

    static Refusal noLeader(String queue) {
        return Refusal.of(
                ErrorReason.ERROR_REASON_UNAVAILABLE,
                "run `holdfast doctor`: the leader of queue '" + queue + "' has not answered for "
                        + PATIENCE.toSeconds() + " s");
    }

    // ---- consumers

    CompletableFuture<QueueConsumer> consume(
            QueueName queue, ConsumerOptions options, MessageReceiver receiver, ConsumerConnection connection) {
        return call(() -> {
            if (ended != null) {
                throw ended.apply(queue.name());
            }
            Candidate candidate = Candidate.newBuilder()
                    .setId(registered.version() + 1)
                    .setPriority(options.priority())
                    .setSinceMs(WallClock.millis())
                    .build();
            FeedConsumer consumer =
                    new FeedConsumer(candidate, options, queue, receiver, connection, serial, this::proceed);
            if (!registered.add(consumer)) {
                throw FeedConsumers.conflict(queue.name());
            }
            return consumer.admitted;
        });
    }

    /** The leader of the first partition has recorded this version of the attendance. */
    void admitted(long version) {
        for (FeedConsumer consumer : waitingUpTo(version)) {
            consumers.setReady(consumer, true);
            consumer.admitted.complete(new QueueConsumer() {
                @Override
                public CompletableFuture<Void> cancel() {
                    return Feed.this.cancel(consumer);
                }

                @Override
                public CompletableFuture<Void> drained() {
                    return drain(consumer);
                }
            });
        }
    }

    void setActive(boolean isActive) {
        consumers.all().forEach(consumer -> consumer.setActive(isActive));
    }

    /** Ends the consumers, which can subscribe again. Their messages stay held until they are settled. */
    void dismiss(String change) {
        consumers
                .all()
                .forEach(consumer -> end(
                        consumer,
                        queue -> Refusal.of(
                                ErrorReason.ERROR_REASON_UNAVAILABLE,
                                "subscribe again: queue '" + queue + "' has " + change)));
    }

    /** Gives the consumers nothing more, and asks them to move. */
    void needsOwnFeeds() {
        for (FeedConsumer consumer : consumers.all()) {
            if (consumer.admitted.isDone()) {
                consumers.setReady(consumer, false);
                consumer.move();
            }
        }
        leaderClients.forEach(leaderClient -> leaderClient.drains.endAll());
    }

    private CompletableFuture<Void> drain(FeedConsumer consumer) {
        return call(() -> consumers.isStandby(consumer)
                        ? CompletableFuture.<Void>completedFuture(null)
                        : allClients(LeaderClient::drain))
                .thenComposeAsync(ok -> consumer.whenSent(), serial::execute);
    }

    /** Without a new consumer, two leaders have admitted consumers that exclude each other. Those of this feed give way. */
    void refused(long version) {
        List<FeedConsumer> waiting = waitingUpTo(version);
        if (!waiting.isEmpty() || version == registered.version()) {
            (waiting.isEmpty() ? consumers.all() : waiting).forEach(consumer -> end(consumer, FeedConsumers::conflict));
        }
    }

    private List<FeedConsumer> waitingUpTo(long version) {
        return consumers.all().stream()
                .filter(consumer -> !consumer.admitted.isDone() && consumer.candidate.getId() <= version)
                .toList();
    }

    private CompletableFuture<Void> cancel(FeedConsumer consumer) {
        return patiently(call(() -> remove(consumer)
                ? allClients(leaderClient -> leaderClient.whenRecorded(registered.version()))
                : CompletableFuture.completedFuture(null)));
    }

    private boolean remove(FeedConsumer consumer) {
        // Another consumer that shares the credit registers again with the next demand.
        consumer.credits.forEach(credit -> credit.forget(wakeUp));
        consumer.stop();
        return registered.remove(consumer);
    }

    private void end(FeedConsumer consumer, Function<String, Refusal> cause) {
        remove(consumer);
        consumer.ended(cause.apply(consumer.queue.name()));
    }

    // ---- messages

    CompletableFuture<Optional<GetResult>> get(QueueName queue, ConsumerConnection connection) {
        long deadline = serial.nanoTime() + PATIENCE.toNanos();
        return get(
                queue,
                connection,
                deadline,
                ThreadLocalRandom.current().nextInt(leaderClients.size()),
                leaderClients.size());
    }

    private CompletableFuture<Optional<GetResult>> get(
            QueueName queue, ConsumerConnection connection, long deadline, int leaderClient, int linesLeft) {
        return call(() -> ended != null
                        ? CompletableFuture.<Optional<GetResult>>failedFuture(ended.apply(queue.name()))
                        : leaderClients.get(leaderClient).get(new PendingGet(queue, connection, deadline, wakeUp)))
                .thenCompose(got -> got.isPresent() || linesLeft == 1
                        ? CompletableFuture.completedFuture(got)
                        : get(queue, connection, deadline, (leaderClient + 1) % leaderClients.size(), linesLeft - 1));
    }

    long bytesPerTake() {
        return Math.max(BYTES_PER_TAKE_MIN, BYTES_IN_FLIGHT / leaderClients.size());
    }

    /**
     * The credit of a message that returns is freed only when its leader client knows of the return, so that no later message overtakes it. Other
     * credit is freed here, which wakes the feeds that share it in the order in which they have waited.
     */
    void settle(Settling settling) {
        if (settling.returns()) {
            synchronized (settlings) { // the leader gets the returns in the order of their numbers
                settling.message().countReturn(settling.verdict());
                settlings.add(settling);
            }
        } else {
            settlings.add(settling);
            freeCredit(settling);
        }
        boolean mayWait = letsAcceptsWait && settling.settlement().getOutcome() == Outcome.OUTCOME_ACCEPT;
        int waiting = mayWait ? waitingAccepts.incrementAndGet() : ACCEPTS_WAITING_MAX;
        if (waiting >= ACCEPTS_WAITING_MAX) {
            areSettlingsDue = true;
            wakeUp.run();
        } else if (waiting == 1) {
            serial.schedule(this::sendSettlings, ACCEPT_WAIT.toNanos());
        }
    }

    /** The count can include an accept that is collected already. It must return to 0, or later accepts would set no timer. */
    private void sendSettlings() {
        if (waitingAccepts.get() > 0) {
            collectSettlings(!areSettlingsDue);
            proceed();
        }
    }

    private static void freeCredit(Settling settling) {
        for (Credit credit : settling.message().credits) {
            credit.giveBack(1);
        }
    }

    /** Completes when the settlements so far have taken effect, or no leader has answered for long. It never fails. */
    public CompletableFuture<Void> synced() {
        return patiently(
                call(() -> allClients(leaderClient -> leaderClient.settlements().applied())));
    }

    // ---- tasks

    /** Makes the calls that are due. They leave together, so that they can share an entry. */
    void proceed() {
        if (areSettlingsDue || leaderClients.stream().anyMatch(LeaderClient::expectsEntry)) {
            collectSettlings(false);
        }
        WakeUps.together(this::proceedInClients);
    }

    /** No partition is always the first to ask for credit. */
    private void proceedInClients() {
        int count = leaderClients.size();
        int first = firstClient;
        for (int i = 0; i < count; i++) {
            LeaderClient leaderClient = leaderClients.get((first + i) % count);
            if (ended == null) {
                leaderClient.proceed();
            } else {
                leaderClient.close(ended);
            }
        }
    }

    /** The leader client has begun a take, so the next one is the first to ask for credit. */
    void took(int partition) {
        firstClient = partition + 1;
    }

    private void collectSettlings(boolean areDeferrable) {
        areSettlingsDue = false;
        waitingAccepts.set(0); // first, so that an accept which stays behind sets a timer
        for (Settling settling = settlings.poll(); settling != null; settling = settlings.poll()) {
            settling.message().leaderClient.settlements().add(settling, areDeferrable);
            if (settling.returns()) {
                freeCredit(settling);
            }
        }
    }

    /**
     * Call it about once per second.
     *
     * @param whenIdle runs if the feed has no consumers and no leases, and the leaders know that
     */
    void tick(GroupSettings groupSettings, Runnable whenIdle) {
        serial.run(() -> {
            updateSettings(groupSettings);
            long now = serial.nanoTime();
            waitingUpTo(Long.MAX_VALUE).stream()
                    .filter(consumer -> now - consumer.sinceNanos > PATIENCE.toNanos())
                    .forEach(consumer -> end(consumer, Feed::noLeader));
            leaderClients.forEach(LeaderClient::refuseLateGets);
            proceed();
            if (registered.isEmpty() && leaderClients.stream().allMatch(LeaderClient::isIdle)) {
                whenIdle.run();
            }
        });
    }

    RollCallResponse rollCall(int partition) {
        int index = partition - firstPartition();
        return index >= 0 && index < leaderClients.size()
                ? leaderClients.get(index).rollCall()
                : RollCallResponse.getDefaultInstance();
    }

    void checkOrder(QueueOrder ofGroup) {
        if (terms.hasBound() && terms.getBound().getOrder() != ofGroup) {
            serial.execute(() -> {
                dismiss("another order");
                proceed();
            });
        }
    }

    /** Ends the consumers, and forgets the leases. */
    void end(Function<String, Refusal> cause) {
        serial.execute(() -> {
            ended = cause;
            consumers.all().forEach(consumer -> end(consumer, cause));
            proceed();
        });
    }

    private <T> CompletableFuture<T> call(Supplier<CompletableFuture<T>> work) {
        CompletableFuture<Void> turn = new CompletableFuture<>();
        CompletableFuture<T> result = turn.thenCompose(ok -> work.get());
        serial.execute(() -> {
            collectSettlings(false);
            turn.complete(null);
            proceed();
        });
        return result;
    }

    private CompletableFuture<Void> allClients(Function<LeaderClient, CompletableFuture<Void>> each) {
        return CompletableFuture.allOf(leaderClients.stream().map(each).toArray(CompletableFuture[]::new));
    }

    private static CompletableFuture<Void> patiently(CompletableFuture<Void> work) {
        return work.completeOnTimeout(null, PATIENCE.toMillis(), TimeUnit.MILLISECONDS);
    }
}

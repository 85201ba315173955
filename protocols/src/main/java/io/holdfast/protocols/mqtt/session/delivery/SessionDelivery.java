package io.holdfast.protocols.mqtt.session.delivery;

import com.google.common.collect.Maps;
import io.holdfast.consensus.Refusal;
import io.holdfast.internal.v1.DeliveryProgress;
import io.holdfast.internal.v1.SlowSession;
import io.holdfast.internal.v1.StoredSubscription;
import io.holdfast.internal.v1.StoredSubscriptions;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.node.connection.ClientConnection;
import io.holdfast.node.request.Need;
import io.holdfast.node.request.OpenCall;
import io.holdfast.protocols.mqtt.session.client.ClientSubscription;
import io.holdfast.protocols.mqtt.session.client.DeliveryAck;
import io.holdfast.protocols.mqtt.session.client.Qos;
import io.holdfast.record.WallClock;
import io.holdfast.v1.Action;
import io.holdfast.v1.ConsumerKind;
import io.holdfast.v1.ConsumerStatus;
import io.holdfast.v1.ErrorReason;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The subscriptions of one MQTT connection's session, and the messages for its client. Only on {@link SessionListener#thread}; no method
 * blocks. Futures complete on any thread, and fail with a {@link Refusal}.
 */
public final class SessionDelivery implements OpenCall {
    /** Of all topics that a new subscription makes its session follow. */
    static final int PARTITIONS_MAX = 4_096;

    private static final CompletableFuture<Void> DONE = CompletableFuture.completedFuture(null);
    private static final Runnable NOTHING = () -> {};

    private final DeliveryContext resources;
    private final SessionConnection client;
    private final Consumer<SessionDelivery> onClosed;
    private final SubscriptionTable table = new SubscriptionTable();
    private final InFlightPackets inFlight;
    private final MessageSources sources;
    private final QosSender qosSender;
    private final LiveSender live;
    private final LiveReleases releases;
    private final SysSender status;
    private final ProgressWriter progressWriter;
    private final boolean isPersistent;

    /** Subscriptions change in the order of the calls. It never fails. */
    private CompletableFuture<?> lastChange = DONE;

    /** Whether ticks and changes of the metadata concern it. */
    private volatile boolean hasWork;

    private boolean isListed;

    /** Until then, its state is incomplete, and must not be stored. */
    private boolean isResumed;

    private boolean isClosed;

    private record Wanted(
            ClientSubscription options, CompletableFuture<Map<Long, List<Long>>> ends, boolean isRenewal) {}

    private record Entered(ActiveSubscription subscribed, boolean isNew, boolean beginsLogs, boolean getsRetained) {}

    SessionDelivery(
            DeliveryContext resources,
            SessionConnection client,
            SessionDeliveries.Stored stored,
            int receiveMax,
            Consumer<SessionDelivery> onClosed) {
        this.resources = resources;
        this.client = client;
        this.onClosed = onClosed;
        isPersistent = stored.isPersistent();
        inFlight = new InFlightPackets(receiveMax, stored.progress());
        sources = new MessageSources(resources, client, table, receiveMax, this::proceed);
        progressWriter = new ProgressWriter(client, stored, table, this::progress);
        qosSender = new QosSender(
                client.listener(),
                inFlight,
                new QosSenderSession(resources, client, sources, inFlight, progressWriter, this::releases),
                resources.logs().timer());
        status = new SysSender(client.listener(), table);
        releases = new LiveReleases(resources, client, sources, qosSender);
        live = new LiveSender(client, table, sources.log::follows, sources.retained, releases.order);
    }

    private LiveReleases releases() {
        return releases;
    }

    private void proceed() {
        qosSender.proceed();
    }

    /** Takes up the stored subscriptions. Old metadata would make it forget its positions in new homes. */
    CompletableFuture<Void> resume(SessionDeliveries.Stored stored) {
        if (stored.subscriptions().isEmpty() && stored.progress().getFlightsCount() == 0) {
            isResumed = true;
            return DONE;
        }
        Map<Long, List<Long>> positions = SessionOffsets.of(stored.progress().getPositionsList());
        CompletableFuture<Void> restored = resources.currentMetadata();
        // A task for each page leaves the thread to other connections in between.
        for (Map.Entry<Integer, StoredSubscriptions> page :
                stored.subscriptions().entrySet()) {
            restored = restored.thenRunAsync(() -> restore(page.getKey(), page.getValue(), positions), client.thread());
        }
        return restored.thenComposeAsync(ok -> continueAt(stored.progress()), client.thread());
    }

    private void restore(int page, StoredSubscriptions subscriptions, Map<Long, List<Long>> positions) {
        for (StoredSubscription stored : subscriptions.getSubscriptionsList()) {
            ActiveSubscription subscribed = ActiveSubscription.of(stored);
            subscribed.page = page;
            subscribed.lowered = LoweredQos.of(stored, positions);
            subscribed.reached(positions);
            try {
                add(subscribed, false);
                if (readsLogs(subscribed)) {
                    sources.log.subscribe(subscribed);
                }
            } catch (Refusal refusal) {
                // The session goes on without it. Otherwise its client could never connect again.
                if (refusal.reason() != ErrorReason.ERROR_REASON_PERMISSION_DENIED) {
                    throw refusal;
                }
                table.deny(subscribed);
                table.pages.changed(page);
            }
        }
        for (StoredSubscription stored : subscriptions.getDeniedList()) {
            ActiveSubscription denied = ActiveSubscription.of(stored);
            denied.page = page;
            table.deny(denied);
        }
    }

    private CompletableFuture<Void> continueAt(DeliveryProgress progress) {
        hasWork = true; // before the metadata are read, so that no change is missed
        sources.log.follow(SessionOffsets.of(progress.getPositionsList()));
        sources.retained.resume(table.all(), progress);
        isResumed = true;
        table.all().forEach(subscribed -> {
            subscribed.isActive = true;
            subscribed.isConfirmed = true;
        });
        members().forEach(ShareMember::update);
        if (table.pages.hasChanges()) {
            progressWriter.save();
        }
        return CompletableFuture.allOf(announced(sources.log.topicIds()), renewDenied());
    }

    /** Subscribes again for the client where its permission has returned. Never fails. */
    private CompletableFuture<Void> renewDenied() {
        List<ClientSubscription> permitted = table.denied().stream()
                .map(denied -> denied.options)
                .filter(options ->
                        resources.node().access().may(client.context().principal(), consuming(options)))
                .toList();
        return permitted.isEmpty()
                ? DONE
                : allOf(subscribe(permitted, true).stream().map(result -> result.exceptionally(refused -> NOTHING)));
    }

    private static Need consuming(ClientSubscription options) {
        return Need.subject(Action.ACTION_CONSUME, options.filters().get(0).toString());
    }

    /** Completes when the session learns of each new message, and knows how far these topics have older ones. */
    private CompletableFuture<Void> announced(Set<Long> topicIds) {
        return client.router().synced().thenComposeAsync(ok -> releases.expectEnds(topicIds), client.thread());
    }

    /** Deliveries begin, first those that the client has not acknowledged. */
    public void start() {
        if (!isClosed) {
            live.start();
            qosSender.start();
        }
    }

    /** The QoS that a subscription gets. A queue group cannot tie a message to one session, as QoS 2 would need. */
    public static Qos granted(ClientSubscription subscription) {
        return subscription.group() == null
                ? subscription.qos()
                : subscription.qos().atMost(Qos.AT_LEAST_ONCE);
    }

    /**
     * Each result completes when its subscription is stored, and gets each message that is published from then on. The caller answers its
     * client, and then runs the results on its thread, which sends the retained messages.
     */
    public List<CompletableFuture<Runnable>> subscribe(List<ClientSubscription> subscriptions) {
        return subscribe(subscriptions, false);
    }

    private List<CompletableFuture<Runnable>> subscribe(List<ClientSubscription> subscriptions, boolean isRenewal) {
        live.ends.beginLookup();
        List<Wanted> wanted = subscriptions.stream()
                .map(SessionDelivery::withGrantedQos)
                .map(options -> new Wanted(options, ends(options), isRenewal))
                .toList();
        CompletableFuture<List<CompletableFuture<Runnable>>> installed =
                inOrder(allOf(wanted.stream().map(Wanted::ends)), () -> install(wanted));
        return IntStream.range(0, wanted.size())
                .mapToObj(i -> installed.thenCompose(results -> results.get(i)))
                .toList();
    }

    private static ClientSubscription withGrantedQos(ClientSubscription wanted) {
        return new ClientSubscription(
                wanted.name(),
                wanted.filters(),
                wanted.group(),
                granted(wanted),
                wanted.noLocal(),
                wanted.retainAsPublished(),
                wanted.sendRetained(),
                wanted.id());
    }

    private static CompletableFuture<Void> allOf(Stream<CompletableFuture<?>> futures) {
        return CompletableFuture.allOf(futures.toArray(CompletableFuture[]::new));
    }

    /** Where the subscription begins in the logs, or where its QoS changes. */
    private CompletableFuture<Map<Long, List<Long>>> ends(ClientSubscription options) {
        if (options.group() == null
                && !ActiveSubscription.readsLogs(options)
                && !readsLogs(table.get(options.name()))) {
            return CompletableFuture.completedFuture(Map.of());
        }
        FollowedTopics topics = new FollowedTopics(
                resources.node(),
                client.context(),
                options.filters(),
                options.filters().get(0).isExact());
        // Other protocols store messages for sessions only if the fallback topic exists.
        // A shared subscription also needs a group there from its beginning, which later members can see.
        CompletableFuture<?> prepared = resources.currentMetadata();
        if (options.qos() != Qos.AT_MOST_ONCE) {
            prepared = prepared.thenCompose(ok -> resources.fallback().ensure());
        }
        return prepared.thenCompose(ok -> {
            Collection<TopicRow> touched = topics.update(resources.image()).values();
            if (touched.stream().mapToInt(TopicRow::getAssignmentsCount).sum() > PARTITIONS_MAX) {
                throw Refusal.of(
                        ErrorReason.ERROR_REASON_QUOTA_EXCEEDED,
                        "use a narrower filter, or QoS 0: its topics have more than " + PARTITIONS_MAX + " partitions");
            }
            return resources.logs().ends(options.group() == null ? touched : List.of());
        });
    }

    /** The change runs after the earlier ones, and when its preparation has ended in any way. */
    private <R> CompletableFuture<R> inOrder(CompletableFuture<?> prepared, Supplier<R> change) {
        CompletableFuture<R> changed = CompletableFuture.allOf(lastChange, prepared)
                .handleAsync(
                        (ok, failure) -> {
                            if (isClosed) {
                                throw Refusal.of(ErrorReason.ERROR_REASON_UNAVAILABLE, "connect again: it has closed");
                            }
                            return change.get();
                        },
                        client.thread());
        lastChange = changed.handle((result, failure) -> null);
        return changed;
    }

    /** Their ends are known. To follow the logs takes time for each topic of the session, so it is done once for all. */
    private List<CompletableFuture<Runnable>> install(List<Wanted> wanted) {
        hasWork = true;
        boolean concernsLogs = wanted.stream()
                .anyMatch(one -> ActiveSubscription.readsLogs(one.options) || readsLogs(table.get(one.options.name())));
        if (concernsLogs) {
            sources.log.update(); // the older subscriptions begin earlier in a new home
        }
        Map<Long, List<Long>> starts = new HashMap<>();
        List<CompletableFuture<Entered>> entered = wanted.stream()
                .map(one -> one.ends.thenApply(ends -> {
                    if (one.isRenewal && !table.isDenied(one.options.name())) {
                        throw Refusal.invalid("the client has changed the subscription meanwhile");
                    }
                    return enter(one.options, ends, starts);
                }))
                .toList();
        if (concernsLogs) {
            sources.log.follow(starts);
        }
        // Both continue in later tasks, when the subscriptions are active.
        CompletableFuture<Void> ready = CompletableFuture.allOf(progressWriter.save(), announced(starts.keySet()));
        List<CompletableFuture<Runnable>> results = entered.stream()
                .map(one -> one.thenCompose(its -> activate(its, ready)))
                .toList();
        if (concernsLogs) {
            Map<Long, List<Long>> positions = sources.log.positions();
            entered.forEach(one -> one.thenAccept(its -> its.subscribed.reached(positions)));
        }
        live.ends.endLookup();
        return results;
    }

    private static boolean readsLogs(@Nullable ActiveSubscription subscribed) {
        return subscribed != null && subscribed.readsLogs();
    }

    /** @param starts gets the offsets at which the subscription begins to read logs */
    private Entered enter(ClientSubscription options, Map<Long, List<Long>> ends, Map<Long, List<Long>> starts) {
        ActiveSubscription known = table.get(options.name());
        ActiveSubscription subscribed = known == null ? new ActiveSubscription(options, WallClock.millis()) : known;
        if (known == null) {
            if (subscribed.isShared()) { // it gets queue groups
                resources.node().access().checkToStore(client.context(), "Subscribe", consuming(options));
            }
            subscribed.page = table.pageFor(options);
            add(subscribed, true);
        }
        boolean beginsLogs = ActiveSubscription.readsLogs(options) && !readsLogs(known);
        if (beginsLogs) {
            subscribed.sinceMs = WallClock.millis();
            subscribed.starts = ends;
            ends.forEach(starts::putIfAbsent);
            sources.log.subscribe(subscribed);
        } else if (!ActiveSubscription.readsLogs(options) && ActiveSubscription.readsLogs(subscribed.options)) {
            subscribed.lowered = new LoweredQos(subscribed.options.qos(), ends);
        }
        table.pages.changed(subscribed.page);
        subscribed.options = options;
        return new Entered(subscribed, known == null, beginsLogs, getsRetained(options, known == null));
    }

    private CompletableFuture<Runnable> activate(Entered entered, CompletableFuture<Void> ready) {
        ActiveSubscription subscribed = entered.subscribed;
        Runnable sendRetained = entered.getsRetained ? prepareRetained(subscribed) : NOTHING;
        subscribed.isActive = true;
        if (entered.beginsLogs) {
            subscribed.starts = live.ends.after(subscribed.starts);
        }
        return CompletableFuture.allOf(entered.isNew ? joinShare(subscribed) : DONE, ready)
                .thenApply(ok -> {
                    subscribed.isConfirmed = true;
                    return sendRetained;
                });
    }

    private Runnable prepareRetained(ActiveSubscription subscribed) {
        Runnable scan = sources.retained.add(subscribed, null);
        return () -> {
            status.sendRetained(subscribed);
            scan.run();
        };
    }

    private static boolean getsRetained(ClientSubscription options, boolean isNew) {
        return options.group() == null
                && switch (options.sendRetained()) {
                    case ALWAYS -> true;
                    case IF_NEW -> isNew;
                    case NEVER -> false;
                };
    }

    private void add(ActiveSubscription subscribed, boolean isNew) {
        live.subscribe(subscribed);
        if (subscribed.isShared()) {
            subscribed.members = subscribed.filters.stream()
                    .map(filter -> new ShareMember(resources, client, subscribed, filter, sources.shared, isNew))
                    .toList();
        }
        table.add(subscribed);
        if (!isListed) { // until the connection closes
            isListed = true;
            client.context()
                    .client()
                    .consumers()
                    .add(
                            ConsumerStatus.newBuilder()
                                    .setKind(ConsumerKind.CONSUMER_KIND_SESSION)
                                    .setName(ClientConnection.shortened(client.id()))
                                    .build(),
                            inFlight);
        }
        status.added(subscribed);
    }

    /** A failure removes the subscription again. */
    private CompletableFuture<Void> joinShare(ActiveSubscription subscribed) {
        if (!subscribed.isShared()) {
            return DONE;
        }
        return DONE.thenComposeAsync(ok -> allOf(subscribed.members.stream().map(ShareMember::join)), client.thread())
                .whenCompleteAsync(
                        (ok, failure) -> {
                            if (failure != null && subscribed.isActive) {
                                removeAll(List.of(subscribed.name()));
                            }
                        },
                        client.thread());
    }

    /** Each result says whether the session had a subscription of that name. Deliveries that have begun are completed. */
    public List<CompletableFuture<Boolean>> unsubscribe(List<String> names) {
        CompletableFuture<List<Boolean>> removed =
                inOrder(DONE, () -> removeAll(names)).thenCompose(stored -> stored);
        return IntStream.range(0, names.size())
                .mapToObj(i -> removed.thenApply(existed -> existed.get(i)))
                .toList();
    }

    private CompletableFuture<List<Boolean>> removeAll(List<String> names) {
        List<Boolean> existed = new ArrayList<>();
        boolean concernsLogs = false;
        for (String name : names) {
            ActiveSubscription subscribed = table.get(name);
            existed.add(subscribed != null || table.forgetDenied(name));
            if (subscribed != null) {
                if (readsLogs(subscribed)) {
                    concernsLogs = true;
                    sources.log.unsubscribe(subscribed);
                }
                table.remove(subscribed);
                subscribed.close();
                sources.retained.remove(subscribed);
            }
        }
        if (concernsLogs) {
            sources.log.follow(Map.of());
        }
        proceed();
        return (existed.contains(true) ? progressWriter.save() : DONE).thenApply(ok -> existed);
    }

    /**
     * Takes the client's answer to a delivery. {@link SessionListener#release} follows {@link DeliveryAck#RECEIVED}.
     *
     * @return false if no delivery has this packet id; the answer then has no effect
     * @throws Refusal INVALID_REQUEST if the answer does not fit the QoS or the step of the delivery
     */
    public boolean answered(int packetId, DeliveryAck answer) {
        return !isClosed && qosSender.answered(packetId, answer);
    }

    public int subscriptions() {
        return table.all().size();
    }

    private DeliveryProgress progress() {
        Map<Long, List<Long>> positions = sources.log.positions();
        DeliveryProgress.Builder progress =
                DeliveryProgress.newBuilder().addAllPositions(SessionOffsets.toStored(positions));
        inFlight.addTo(progress);
        sources.retained.addTo(progress, table.pages.of(0));
        return progress.build();
    }

    private List<ShareMember> members() {
        return table.shared().stream()
                .flatMap(subscribed -> subscribed.members.stream())
                .toList();
    }

    /** Any thread. */
    void tick() {
        ifWorking(() -> {
            sources.log.tick();
            members().forEach(ShareMember::tick);
            releases.tick();
            if (live.isRunning()) {
                status.tick();
            }
            progressWriter.tick();
        });
    }

    /** Its live subscriptions end the connection when the credentials expire. */
    @Override
    public void checkCredentials() {}

    /** Decides again which topics the session reads. Any thread. */
    @Override
    public void checkAgain() {
        ifWorking(() -> {
            sources.log.update();
            members().forEach(ShareMember::update);
            renewDenied();
        });
    }

    /** Empty if it has reached the offsets, or stores its progress. Any thread. */
    CompletableFuture<Optional<SlowSession>> ifSlow(Map<Long, List<Long>> goals) {
        if (isPersistent || !hasWork) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        return CompletableFuture.supplyAsync(
                () -> Optional.of(sources.log)
                        .filter(log -> log.isBehind(goals))
                        .map(log -> SlowSession.newBuilder()
                                .setClientId(client.id())
                                .addAllFilters(log.filters().stream()
                                        .map(Object::toString)
                                        .toList())
                                .addAllPositions(
                                        SessionOffsets.toStored(Maps.filterKeys(log.positions(), goals::containsKey)))
                                .build()),
                client.thread());
    }

    private void ifWorking(Runnable step) {
        if (hasWork) {
            client.thread().execute(() -> {
                if (isResumed && !isClosed) {
                    step.run();
                }
            });
        }
    }

    /** Completes when the last progress is stored, or cannot be. It never fails. */
    public CompletableFuture<Void> close() {
        if (isClosed) {
            return DONE;
        }
        isClosed = true;
        onClosed.accept(this);
        table.all().forEach(ActiveSubscription::close);
        sources.stop();
        qosSender.stop();
        return isResumed ? progressWriter.save().exceptionally(failure -> null) : DONE;
    }
}

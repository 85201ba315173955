package io.holdfast.protocols.mqtt.session.delivery;

import io.holdfast.consensus.Timer;
import io.holdfast.internal.v1.DeliveryProgress;
import io.holdfast.internal.v1.RetainedScan;
import io.holdfast.node.subject.live.LiveMessage;
import io.holdfast.protocols.mqtt.retained.RetainedMessages;
import io.holdfast.protocols.mqtt.session.client.PublishHeaders;
import io.holdfast.record.LogRecord;
import io.holdfast.subject.RecordSubjects;
import io.holdfast.subject.Subject;
import io.holdfast.subject.SubjectFilter;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/**
 * The retained messages that the new subscriptions of an MQTT session have not got yet. Only on the thread of the session, unless a method
 * says otherwise.
 */
final class RetainedScans {
    private static final int NEWER_MAX = 10_000;
    private static final int SCANS_PER_READ_MAX = 256;
    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private final Source retained;
    private final Copies copies;
    private final SessionReadAhead readAhead;
    private final Executor thread;
    private final Timer timer;
    private final Runnable hasMessages;

    /** In the order of their numbers. */
    private final Map<ActiveSubscription, Scan> scans = new LinkedHashMap<>(0);

    /** Subjects of which the client gets newer messages, each with the number of the newest scan at that time. */
    private final Map<Subject, Long> newer = new ConcurrentHashMap<>(0);

    /** The number of the newest scan; 0 while there is none. */
    private volatile long newest;

    private long lastNumber;

    /** It grows while all messages of the scans fit into one page. */
    private int scansPerRead = 1;

    /** Whether a subscription outside page 0 has had a scan. */
    private boolean hasPages;

    /** Of the last read, until the scans have returned its messages. */
    private @Nullable PageMemory memory;

    /** How many messages the pages of the scans have. */
    private int waiting;

    private boolean isReading;
    private boolean isStopped;

    /** See {@link RetainedMessages#read} and {@link RetainedMessages#delivered}. */
    interface Source {
        CompletableFuture<SessionReadAhead.Page<RetainedMessages.Page>> read(
                List<SubjectFilter> filters, @Nullable Subject after, int messagesMax);
    }

    /** See {@link LogCopies#search}. */
    interface Copies {
        CompletableFuture<BiPredicate<Subject, ActiveSubscription>> search(
                List<RetainedMessages.Retained> messages,
                List<ActiveSubscription> subscriptions,
                List<OutgoingMessage.InLog> inFlight);
    }

    private record Read(
            RetainedMessages.Page page, PageMemory memory, BiPredicate<Subject, ActiveSubscription> comesFromLog) {}

    private static final class Scan {
        final ActiveSubscription subscribed;
        final long number;
        final Deque<RetainedMessages.Retained> page = new ArrayDeque<>(0);

        /** The last subject that was returned or passed over. */
        @Nullable
        Subject after;

        /** Where the next page continues. */
        @Nullable
        Subject next;

        boolean mayRead;
        boolean hasLastPage;

        Scan(ActiveSubscription subscribed, long number, @Nullable Subject after) {
            this.subscribed = subscribed;
            this.number = number;
            this.after = after;
            this.next = after;
        }
    }

    RetainedScans(
            Source retained,
            Copies copies,
            SessionReadAhead readAhead,
            Executor thread,
            Timer timer,
            Runnable hasMessages) {
        this.retained = retained;
        this.copies = copies;
        this.readAhead = readAhead;
        this.thread = thread;
        this.timer = timer;
        this.hasMessages = hasMessages;
    }

    /** Continues the scans that {@link #addTo} has stored. */
    void resume(Collection<ActiveSubscription> subscriptions, DeliveryProgress progress) {
        Map<String, Subject> afters = new HashMap<>();
        Set<String> named = new HashSet<>();
        for (RetainedScan scan : progress.getScansList()) {
            named.add(scan.getSubscription());
            if (!scan.getAfter().isEmpty()) {
                afters.put(scan.getSubscription(), Subject.parse(scan.getAfter()));
            }
        }
        lastNumber = subscriptions.stream().mapToLong(one -> one.scan).max().orElse(0);
        subscriptions.stream()
                .filter(one -> progress.getFirstScan() != 0 && one.scan >= progress.getFirstScan())
                .sorted(Comparator.comparingLong(one -> one.scan))
                .forEach(one -> enqueue(one, afters.get(one.name())).run());
        subscriptions.stream()
                .filter(one -> one.page == 0 && named.contains(one.name()))
                .forEach(one -> add(one, afters.get(one.name())).run());
    }

    /** Replaces the scan of the subscription. The new one begins when the result runs. */
    Runnable add(ActiveSubscription subscribed, @Nullable Subject after) {
        remove(subscribed);
        subscribed.scan = ++lastNumber;
        return enqueue(subscribed, after);
    }

    private Runnable enqueue(ActiveSubscription subscribed, @Nullable Subject after) {
        Scan scan = new Scan(subscribed, subscribed.scan, after);
        newest = scan.number;
        scans.put(subscribed, scan);
        hasPages |= subscribed.page != 0;
        return () -> {
            scan.mayRead = true;
            hasMessages.run();
        };
    }

    private @Nullable Scan first() {
        return scans.isEmpty() ? null : scans.values().iterator().next();
    }

    void remove(ActiveSubscription subscribed) {
        Scan removed = scans.remove(subscribed);
        passed(removed == null ? 0 : removed.page.size());
        if (scans.isEmpty()) {
            newest = 0;
            newer.clear();
        }
    }

    private void passed(int messages) {
        waiting -= messages;
        if (waiting == 0 && memory != null) {
            readAhead.polled(memory);
            memory = null;
        }
    }

    boolean isEmpty() {
        return scans.isEmpty();
    }

    /** The client gets a new message. If that is retained, the client gets all later values too, and needs none from the scans. Any thread. */
    void sent(LiveMessage message) {
        if (newest != 0 && PublishHeaders.isRetained(message.record())) {
            skip(message.subject());
        }
    }

    /** The present scans leave the subject out. Returns false if they have too many of those. Any thread. */
    boolean skip(Subject subject) {
        if (newer.size() >= NEWER_MAX) {
            return false;
        }
        newer.put(subject, newest);
        return true;
    }

    /** The scans with lower numbers have ended. */
    long firstUnfinished() {
        Scan first = first();
        return first == null ? lastNumber + 1 : first.number;
    }

    /** Null if there is none now; unless it is empty, {@code hasMessages} runs when there may be. */
    @Nullable
    OutgoingMessage poll() {
        for (Scan scan = first(); scan != null; scan = first()) {
            RetainedMessages.Retained next = scan.page.poll();
            if (next != null) {
                scan.after = next.subject();
                passed(1);
                if (newer.getOrDefault(next.subject(), 0L) < scan.number) {
                    return OutgoingMessage.of(
                            message(next),
                            SubscriptionMatch.of(scan.subscribed),
                            new OutgoingMessage.IsRetained(next.subject()));
                }
            } else if (scan.hasLastPage) {
                remove(scan.subscribed);
            } else {
                if (scan.mayRead && !isReading) {
                    read(scan);
                }
                break;
            }
        }
        return null;
    }

    /** The next scans share the read, because most filters of a client with many have one message or none. */
    private void read(Scan first) {
        isReading = true;
        List<Scan> readers = scans.values().stream()
                .limit(scansPerRead)
                .takeWhile(scan -> scan.mayRead && !scan.hasLastPage && Objects.equals(scan.next, first.next))
                .toList();
        List<SubjectFilter> filters = readers.stream()
                .flatMap(scan -> scan.subscribed.filters.stream())
                .toList();
        readFor(readers.stream().map(scan -> scan.subscribed).toList(), filters, first.next, List.of())
                .whenCompleteAsync(
                        (read, failure) -> {
                            if (isStopped) {
                                return;
                            }
                            if (failure == null) {
                                take(readers, read);
                                endRead();
                            } else {
                                timer.schedule(() -> thread.execute(this::endRead), RETRY_NANOS);
                            }
                        },
                        thread);
    }

    private CompletableFuture<Read> readFor(
            List<ActiveSubscription> subscriptions,
            List<SubjectFilter> filters,
            @Nullable Subject after,
            List<OutgoingMessage.InLog> inFlight) {
        return retained.read(filters, after, readAhead.limit().messages())
                .thenComposeAsync(
                        page -> copies.search(page.content().messages(), subscriptions, inFlight)
                                .thenApply(found -> new Read(page.content(), page.memory(), found))
                                .whenComplete((read, failure) -> {
                                    if (failure != null) {
                                        page.memory().close();
                                    }
                                }),
                        thread);
    }

    /** Only the first scan takes a page that is not the last, so that the session holds one page at a time. */
    private void take(List<Scan> readers, Read read) {
        RetainedMessages.Page page = read.page;
        boolean isLast = page.next() == null;
        scansPerRead = isLast ? Math.min(2 * scansPerRead, SCANS_PER_READ_MAX) : Math.max(1, readers.size() / 2);
        for (Scan scan : isLast ? readers : readers.subList(0, 1)) {
            page.messages().stream()
                    .filter(one -> scan.subscribed.matches(one.subject())
                            && !read.comesFromLog.test(one.subject(), scan.subscribed))
                    .forEach(scan.page::add);
            scan.next = page.next();
            scan.hasLastPage = isLast;
            waiting += scans.get(scan.subscribed) == scan ? scan.page.size() : 0;
        }
        memory = read.memory;
        read.memory.sending();
        passed(0);
    }

    private void endRead() {
        isReading = false;
        hasMessages.run();
    }

    /** The message that is retained now, unless one of the subscriptions gets it from a log. */
    CompletableFuture<SessionReadAhead.Page<Optional<LiveMessage>>> find(
            Subject subject, List<ActiveSubscription> subscriptions, List<OutgoingMessage.InLog> inFlight) {
        return readFor(subscriptions, List.of(SubjectFilter.of(subject)), null, inFlight)
                .thenApply(read -> {
                    boolean comesFromLog = subscriptions.stream().anyMatch(one -> read.comesFromLog.test(subject, one));
                    return new SessionReadAhead.Page<>(
                            comesFromLog
                                    ? Optional.empty()
                                    : read.page.messages().stream().findFirst().map(RetainedScans::message),
                            read.memory);
                });
    }

    private static LiveMessage message(RetainedMessages.Retained retained) {
        LogRecord record = retained.record();
        return new LiveMessage(
                retained.subject(), RecordSubjects.replyTo(record.headers()), RecordSubjects.without(record));
    }

    /** Its scans stay. */
    void stop() {
        isStopped = true;
    }

    /** @param ofFirstPage their scans are stored by name. The other subscriptions store the numbers of theirs */
    void addTo(DeliveryProgress.Builder progress, List<ActiveSubscription> ofFirstPage) {
        Scan first = first();
        if (first == null) {
            return;
        }
        progress.setFirstScan(hasPages ? first.number : 0);
        Set<Scan> named = new LinkedHashSet<>(List.of(first));
        ofFirstPage.stream().map(scans::get).filter(Objects::nonNull).forEach(named::add);
        for (Scan scan : named) {
            progress.addScans(RetainedScan.newBuilder()
                    .setSubscription(scan.subscribed.name())
                    .setAfter(Objects.toString(scan.after, "")));
        }
    }
}

package io.holdfast.node.subject.live;

import com.codahale.metrics.Counter;
import io.holdfast.consensus.memory.MemoryShare;
import io.holdfast.internal.v1.InterestChange;
import io.holdfast.internal.v1.LinkBatch;
import io.holdfast.node.peer.PeerStream;
import io.holdfast.node.peer.PeerTransport;
import io.holdfast.subject.Subject;
import io.holdfast.subject.SubjectFilter;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The sending side of one stream to another node. Any thread; publishers take no lock.
 *
 * <p>Messages count against a buffer until the other node has acknowledged them. Interest needs no room there, and is never behind a
 * message that was published after it. So a reply finds the subscription of its request.
 */
final class LiveLink extends PeerStream<ForwardedMessage> {
    static final long BUFFER_BYTES = 32 << 20;

    /** The transport gets no more than this ahead of the acknowledgements, so that interest and heartbeats do not wait long. */
    private static final long WINDOW_BYTES = 4 << 20;
    /** From here to the window, the pause of publishers grows. */
    private static final long BEHIND_BYTES = 2 << 20;

    private static final int BATCH_CHANGES = 500;
    private static final long ACKNOWLEDGE_BYTES = 64 << 10;

    /** Of the changes that the other node has not confirmed. The whole set with which a link begins does not count. */
    private static final long CHANGES_BYTES_MAX = 32 << 20;
    /** About the heap that a batch takes in the transport, besides its content. */
    private static final int BATCH_OVERHEAD_BYTES = 128;

    private final PeerTransport<LinkBatch> transport;
    private final long messageBytesMax;
    private final MemoryShare memory;
    private final Counter dropped;
    private final LongSupplier nanos;
    private final InterestAnnouncements.Reader interests;

    private final Queue<SentChanges> unconfirmed = new ConcurrentLinkedQueue<>();
    private final Queue<Receipt> receipts = new ConcurrentLinkedQueue<>();
    private final AtomicLong bufferedBytes = new AtomicLong();
    /** A batch must be sent even if it has neither changes nor messages. */
    private final AtomicBoolean isBatchDue = new AtomicBoolean();

    private volatile long progressNanos;
    private volatile long acknowledgedMessages;
    /** The subscribers of the other node that are far behind. */
    final RemotePauses pauses;

    // What the next batch tells the other node. Written under the peer's lock.
    private volatile long appliedChanges;
    private volatile long receivedMessages;
    private long unacknowledgedBytes;
    private final AtomicReference<@Nullable Behind> behind = new AtomicReference<>();

    // Only for writes.
    private final Queue<Sent> inFlight = new ArrayDeque<>();
    private long inFlightBytes;
    private long countedBytes;
    private long sentMessages;
    private boolean hasSentAllInterests;

    private record Sent(long messagesUntil, int messages, long bytes) {}

    private record SentChanges(long until, long bytes) {}

    private record Receipt(long messagesUntil, CompletableFuture<Void> arrived) {}

    private record Behind(SubjectFilter filter, int pauseMs) {}

    /** It sends nothing before {@link #heartbeat}. */
    LiveLink(
            PeerTransport<LinkBatch> transport,
            Executor executor,
            long messageBytesMax,
            InterestAnnouncements announcements,
            MemoryShare memory,
            Counter dropped,
            LongSupplier nanos) {
        super(transport, executor, SMALL_BATCH_BYTES, ForwardedMessage::bytes);
        this.transport = transport;
        this.messageBytesMax = messageBytesMax;
        this.memory = memory;
        this.dropped = dropped;
        this.nanos = nanos;
        progressNanos = nanos.getAsLong();
        pauses = new RemotePauses(nanos);
        interests = announcements.newReader(this::flushSoon);
    }

    /** Drops and counts the message if the buffer is full. */
    @Override
    public void send(ForwardedMessage forward) {
        long bytes = forward.bytes();
        long before = bufferedBytes.getAndAdd(bytes);
        boolean isTooLarge = bytes > messageBytesMax && forward.messageBytes() > messageBytesMax;
        if (isTooLarge || (before > 0 && before + bytes > BUFFER_BYTES)) {
            bufferedBytes.addAndGet(-bytes);
            dropped.inc();
            return;
        }
        if (before == 0) {
            progressNanos = nanos.getAsLong();
        }
        super.send(forward);
    }

    /** Completes when the other node has delivered the messages so far, or the link has closed. */
    CompletableFuture<Void> delivered() {
        Receipt receipt;
        synchronized (this) {
            long until = itemCount();
            if (until <= acknowledgedMessages) {
                return CompletableFuture.completedFuture(null);
            }
            receipt = new Receipt(until, new CompletableFuture<>());
            receipts.add(receipt);
        }
        heartbeat();
        completeReceipts();
        return receipt.arrived;
    }

    private void completeReceipts() {
        for (Receipt first = receipts.peek();
                first != null && (hasEnded() || first.messagesUntil <= acknowledgedMessages);
                first = receipts.peek()) {
            receipts.remove(first);
            first.arrived.complete(null);
        }
    }

    boolean isBehind() {
        return bufferedBytes.get() > WINDOW_BYTES;
    }

    /** How long a publisher of this subject should wait for the link, or for a subscriber behind it. */
    int pauseMs(Subject subject) {
        long excess = bufferedBytes.get() - BEHIND_BYTES;
        boolean waits = excess > 0 && nanos.getAsLong() - progressNanos < SubscriberBacklog.PROGRESS_NANOS;
        int own = waits ? SubscriberBacklog.pauseFor((double) excess / (WINDOW_BYTES - BEHIND_BYTES)) : 0;
        return Math.max(own, pauses.of(subject));
    }

    /** The other node has received so many messages. */
    void acknowledged(long messages) {
        if (messages > acknowledgedMessages) {
            acknowledgedMessages = messages;
            progressNanos = nanos.getAsLong();
            flushSoon();
            completeReceipts();
        }
    }

    /** Whether the transport holds too much for a node that has confirmed the changes up to this number. With the peer's lock. */
    boolean hasTooManyChanges(long confirmed) {
        while (!unconfirmed.isEmpty() && unconfirmed.element().until <= confirmed) {
            unconfirmed.remove();
        }
        return unconfirmed.stream().mapToLong(SentChanges::bytes).sum() > CHANGES_BYTES_MAX;
    }

    /** This node has applied the other node's changes up to this number. */
    void confirm(long changesUntil) {
        appliedChanges = changesUntil;
        heartbeat();
    }

    /** This node has delivered further messages of the other node. A few are acknowledged with the next batch that is sent anyway. */
    void received(List<ForwardedMessage> forwards) {
        receivedMessages = receivedMessages + forwards.size();
        for (ForwardedMessage forward : forwards) {
            unacknowledgedBytes += forward.bytes();
        }
        if (unacknowledgedBytes >= ACKNOWLEDGE_BYTES) {
            unacknowledgedBytes = 0;
            heartbeat();
        }
    }

    /** Asks the other node's publishers to wait for a subscriber of this node. */
    void askToPause(SubjectFilter filter, int pauseMs) {
        behind.set(new Behind(filter, pauseMs));
        heartbeat();
    }

    @Override
    public void heartbeat() {
        isBatchDue.set(true);
        flushSoon();
    }

    /** Messages without an acknowledgement count as dropped. */
    void close() {
        end();
        interests.close();
        completeReceipts();
    }

    @Override
    protected boolean hasRoom() {
        return inFlightBytes < WINDOW_BYTES;
    }

    private void releaseAcknowledged() {
        while (!inFlight.isEmpty() && inFlight.element().messagesUntil <= acknowledgedMessages) {
            long bytes = inFlight.remove().bytes;
            inFlightBytes -= bytes;
            bufferedBytes.addAndGet(-bytes);
        }
    }

    /** Once for each flush, so that publishers do not touch the budget. */
    private void countMemory(long bytes) {
        if (bytes > countedBytes) {
            memory.take(bytes - countedBytes);
        } else {
            memory.release(countedBytes - bytes);
        }
        countedBytes = bytes;
    }

    @Override
    protected void write(List<ForwardedMessage> forwards, long bytes) {
        releaseAcknowledged();
        countMemory(bufferedBytes.get());
        InterestAnnouncements.Changes changes =
                interests.take(); // after the messages, so that it has all changes before them
        if (!isBatchDue.getAndSet(false) && changes == null && forwards.isEmpty()) {
            return;
        }
        LinkBatch.Builder batch = LinkBatch.newBuilder()
                .setConfirmedChanges(appliedChanges)
                .setReceivedMessages(receivedMessages)
                .setWantsReceipt(!receipts.isEmpty());
        if (changes != null) {
            count(changes);
            batch.addAllChanges(sendAllButLast(changes.list())).setChangesUntil(changes.until());
        }
        if (!forwards.isEmpty()) {
            batch.setMessages(ForwardCodec.encode(forwards, bytes));
            sentMessages += forwards.size();
            inFlight.add(new Sent(sentMessages, forwards.size(), bytes));
            inFlightBytes += bytes;
        }
        Behind subscriber = behind.getAndSet(null);
        if (subscriber != null) {
            batch.setBehindFilter(subscriber.filter.toString()).setPauseMs(subscriber.pauseMs);
        }
        transport.send(batch.build());
    }

    private void count(InterestAnnouncements.Changes changes) {
        if (hasSentAllInterests) {
            long bytes = BATCH_OVERHEAD_BYTES;
            for (InterestChange change : changes.list()) {
                bytes += change.getSerializedSize();
            }
            unconfirmed.add(new SentChanges(changes.until(), bytes));
        }
        hasSentAllInterests = true;
    }

    /** Sends many changes in batches of their own, and returns the rest. */
    private List<InterestChange> sendAllButLast(List<InterestChange> changes) {
        int from = 0;
        for (; changes.size() - from > BATCH_CHANGES; from += BATCH_CHANGES) {
            transport.send(LinkBatch.newBuilder()
                    .addAllChanges(changes.subList(from, from + BATCH_CHANGES))
                    .build());
        }
        return changes.subList(from, changes.size());
    }

    @Override
    protected void discarded(ForwardedMessage forward) {
        dropped.inc();
    }

    @Override
    protected void ended() {
        releaseAcknowledged();
        countMemory(0);
        inFlight.forEach(sent -> dropped.inc(sent.messages));
    }
}

package io.holdfast.client;

import io.holdfast.v1.LogServiceGrpc;
import io.holdfast.v1.OpenProducerRequest;
import io.holdfast.v1.OpenProducerResponse;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * The id and epoch of a producer, by which partitions remember the order of its batches. Requested at the first use. Guarded by the
 * producer's lock, except for {@link #open}.
 */
final class ProducerIdentity {
    private final ProducerSettings settings;
    private final UnaryCalls calls;
    private final Object lock;
    private final AtomicBoolean isOpening = new AtomicBoolean();
    private long id;
    private int epoch;
    private @Nullable HoldfastException end;
    /** Whether nothing needs to be requested. Read without the lock. */
    private volatile boolean known;

    /** The current or last transaction; null if the producer is not transactional, or has begun none. Read without the lock. */
    private volatile @Nullable TransactionSends transaction;

    ProducerIdentity(ProducerSettings settings, UnaryCalls calls, Object lock) {
        this.settings = settings;
        this.calls = calls;
        this.lock = lock;
        known = !settings.idempotent();
    }

    /** Whether {@link #open} is needless. */
    boolean isKnown() {
        return known;
    }

    /** Requests the id from the cluster. Blocks, so it must be called without the lock. */
    void open() {
        OpenProducerRequest request =
                OpenProducerRequest.newBuilder().setName(name()).build();
        // To open it twice uses up an id or an epoch, and does no harm.
        OpenProducerResponse opened =
                calls.repeat(LogServiceGrpc::newBlockingStub, service -> service.openProducer(request));
        synchronized (lock) {
            if (id == 0) {
                id = opened.getProducerId();
                epoch = opened.getEpoch();
            }
            known = true;
        }
    }

    /** Needs no lock. The next call of {@link #open} reports a failure that lasts. */
    void openInBackground() {
        if (isOpening.compareAndSet(false, true)) {
            Thread thread = new Thread(
                    () -> {
                        try {
                            open();
                        } catch (HoldfastException e) {
                            // The next record tries again.
                        } finally {
                            isOpening.set(false);
                        }
                    },
                    "holdfast-producer-open");
            thread.setDaemon(true);
            thread.start();
        }
    }

    /** Takes the id and the epoch of a transaction. */
    void enter(TransactionSends next) {
        transaction = next;
        id = next.ref().getProducerId();
        epoch = next.ref().getEpoch();
        known = true;
    }

    @Nullable
    TransactionSends transaction() {
        return transaction;
    }

    /** Whether the producer may raise its epoch by itself, to start a new order in a partition. */
    boolean mayRenumber() {
        return settings.name() == null && transaction == null;
    }

    /** 0 before it is known, and if the producer is not idempotent. */
    long id() {
        return id;
    }

    /** Empty if the producer has no name. */
    String name() {
        String name = settings.name();
        return name == null ? "" : name;
    }

    int epoch() {
        return epoch;
    }

    /** Nothing more can be sent with this identity. */
    void end(HoldfastException cause) {
        end = cause;
    }

    /** @throws HoldfastException if {@link #end} was called */
    void checkUsable() {
        HoldfastException cause = end;
        if (cause != null) {
            throw HoldfastException.notApplied(cause.reason(), String.valueOf(cause.getMessage()));
        }
    }
}

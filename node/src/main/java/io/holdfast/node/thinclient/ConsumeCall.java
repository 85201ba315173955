package io.holdfast.node.thinclient;

import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.ThreadPools;
import io.holdfast.node.request.RequestContext;
import io.holdfast.node.request.RequestStream;
import io.holdfast.node.request.ResponseStream;
import io.holdfast.v1.ConsumeRequest;
import io.holdfast.v1.ConsumeResponse;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** One Consume call. It passes the messages of its client on to a {@link StreamMember}. */
final class ConsumeCall extends DeliveringCall<ConsumeResponse> implements RequestStream<ConsumeRequest> {
    /** The highest acknowledgement. One step takes all that have arrived, so a client cannot make steps pile up. */
    private final AtomicLong processed = new AtomicLong();

    private final AtomicLong processedDeletions = new AtomicLong();
    private final Runnable acknowledgeSoon = ThreadPools.coalescing(this::inOrder, this::acknowledge);
    private final AtomicBoolean isRewinding = new AtomicBoolean();
    private volatile boolean isOpened;
    private @Nullable StreamMember member;

    ConsumeCall(RecordServices.Shared shared, RequestContext context, ResponseStream<ConsumeResponse> to) {
        super(shared, context, to);
    }

    @Override
    public void receive(ConsumeRequest request) {
        if (request.hasOpen() && !isOpened) {
            isOpened = true;
            inOrder(() -> {
                prefer(request.getOpen().getRack());
                member = new StreamMember(this, request.getOpen());
                member.join();
            });
        } else if ((request.hasProcessed() || request.hasProcessedDeletions()) && isOpened) {
            processed.accumulateAndGet(request.getProcessed(), Math::max);
            processedDeletions.accumulateAndGet(request.getProcessedDeletions(), Math::max);
            acknowledgeSoon.run();
        } else if (request.hasRewind() && isOpened && isRewinding.compareAndSet(false, true)) {
            inOrder(() -> {
                acknowledge();
                Objects.requireNonNull(member).rewind(request.getRewind(), () -> isRewinding.set(false));
            });
        } else {
            inOrder(() -> fail(Refusal.invalid(
                    "send `open` in the first message, and then acknowledgements, and one rewind at a time")));
        }
    }

    private void acknowledge() {
        if (member != null) {
            member.acknowledge(processed.get(), processedDeletions.get());
        }
    }

    @Override
    public void halfClose() {
        inOrder(() -> {
            if (member == null) {
                end();
            } else {
                member.leave();
            }
        });
    }

    @Override
    boolean takesRecords() {
        return member != null && member.takesRecords();
    }

    @Override
    void onTick() {
        if (member != null) {
            member.tick();
        }
    }

    @Override
    void keepAlive() {
        if (member != null) {
            member.sendCommitted();
        }
    }

    @Override
    void onClose() {
        if (member != null) {
            member.leave();
        }
    }
}

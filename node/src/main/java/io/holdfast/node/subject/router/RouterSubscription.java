package io.holdfast.node.subject.router;

import io.holdfast.consensus.Refusal;
import io.holdfast.node.subject.live.LiveSubscription;
import io.holdfast.subject.SubjectFilter;
import io.holdfast.v1.SessionSubscription;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A live subscription of a session. Any thread. */
public final class RouterSubscription implements AutoCloseable {
    final int heapBytes;

    private final SessionSubscriptions session;
    private final LiveSubscription live;
    private final @Nullable GuardedReceiver guarded;
    private final Consumer<Refusal> onEnded;

    /** @param guarded null if permissions are not checked */
    RouterSubscription(
            SessionSubscriptions session,
            LiveSubscription live,
            @Nullable GuardedReceiver guarded,
            Consumer<Refusal> onEnded,
            int heapBytes) {
        this.session = session;
        this.live = live;
        this.guarded = guarded;
        this.onEnded = onEnded;
        this.heapBytes = heapBytes;
    }

    public SubjectFilter filter() {
        return live.filter();
    }

    SessionSubscription describe() {
        return live.describe();
    }

    void update(SessionAccess access) {
        if (guarded != null) {
            guarded.update(access, filter());
        }
    }

    void end(Refusal why) {
        live.close();
        if (session.remove(this)) {
            onEnded.accept(why);
        }
    }

    /** Ends the subscription. Further calls do nothing. A message can still arrive shortly afterwards. */
    @Override
    public void close() {
        session.remove(this);
        live.close();
    }
}

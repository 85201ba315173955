package io.holdfast.consensus.session;

import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.internal.v1.SessionStep;
import io.holdfast.internal.v1.SessionStepResult;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** A replica of a shard of MQTT sessions, as its leader's side sees it. Any thread. */
interface SessionShard {
    GroupId id();

    /** The term in which this replica leads, and has applied all that earlier leaders wrote; 0 if it does not. */
    long leadingTerm();

    Refusal notLeader();

    /** Writes a step, in the order of the calls. Fails if this replica does not lead. */
    CompletableFuture<SessionStepResult> submit(SessionStep step);

    /**
     * Asks the table of this replica, which may be behind the leader's.
     *
     * @throws Refusal if the replica is closed
     */
    <T> T ask(Function<SessionTable, T> question);

    /** Once this completes, the table has everything that was acknowledged before the call. */
    CompletableFuture<Void> barrier();

    long nowMs();
}

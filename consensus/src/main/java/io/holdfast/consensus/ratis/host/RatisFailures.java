package io.holdfast.consensus.ratis.host;

import io.holdfast.consensus.FutureFailures;
import io.holdfast.consensus.raft.GroupFailure;
import io.holdfast.consensus.raft.GroupFailure.Reason;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.exceptions.LeaderNotReadyException;
import org.apache.ratis.protocol.exceptions.LeaderSteppingDownException;
import org.apache.ratis.protocol.exceptions.NotLeaderException;
import org.apache.ratis.protocol.exceptions.ResourceUnavailableException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Translates Ratis' exceptions. */
final class RatisFailures {
    private static final Logger LOG = LoggerFactory.getLogger(RatisFailures.class);

    private RatisFailures() {}

    /**
     * The failure of a request; null if it succeeded.
     *
     * @param isAppended whether any node may have the entry in its log. If so, a leader that lost its leadership does not know whether the
     *     write takes effect, whatever the exception
     */
    static @Nullable GroupFailure of(@Nullable RaftClientReply reply, @Nullable Throwable failure, boolean isAppended) {
        Throwable cause = failure;
        if (reply != null) {
            if (reply.isSuccess()) {
                return null;
            }
            cause = reply.getException();
        }
        cause = cause == null ? null : FutureFailures.of(cause);
        if (cause instanceof NotLeaderException || cause instanceof LeaderSteppingDownException) {
            return new GroupFailure(Reason.NOT_LEADER, isAppended, "this replica does not lead");
        }
        if (cause instanceof ResourceUnavailableException) {
            return new GroupFailure(Reason.OVERLOADED, isAppended, "too many entries are in flight");
        }
        if (cause instanceof GroupFailure own) {
            return own;
        }
        LOG.debug("Ratis has failed a request", cause); // its texts name internals, which mean nothing to users
        String why =
                cause instanceof LeaderNotReadyException ? "the new leader is not ready yet" : "no leader has answered";
        return new GroupFailure(Reason.UNAVAILABLE, isAppended, why);
    }
}

package io.holdfast.consensus.ratis.transport;

import io.holdfast.consensus.ratis.DivisionInternals;
import java.io.IOException;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.TransferLeadershipRequest;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The appenders of the groups that this node leads, one for each follower. Sends heartbeats, and makes a leader step down if a majority does
 * not answer it. Any thread, except for {@link #tick}.
 */
final class LeaderAppenders {
    private static final Logger LOG = LoggerFactory.getLogger(LeaderAppenders.class);

    private final TransportSettings settings;
    private final Executor blocking;
    private final SilenceClock clock;
    private final Map<RaftGroupId, Set<PipelinedAppender>> appenders = new ConcurrentHashMap<>();
    private final Map<Consumer<PipelinedAppender>, RaftGroupId> watchers = new ConcurrentHashMap<>();
    private final ClientId clientId = ClientId.randomId();
    private final AtomicLong callIds = new AtomicLong();
    private final Set<RaftGroupId> steppingDown = ConcurrentHashMap.newKeySet();

    /** @param blocking runs calls that may wait for the end of an election */
    LeaderAppenders(TransportSettings settings, Executor blocking, SilenceClock clock) {
        this.settings = settings;
        this.blocking = blocking;
        this.clock = clock;
    }

    SilenceClock clock() {
        return clock;
    }

    void add(PipelinedAppender appender) {
        DivisionInternals.skipMajorityCheck(appender.getServer());
        appenders.compute(groupOf(appender), (group, known) -> {
            Set<PipelinedAppender> all = known == null ? ConcurrentHashMap.newKeySet() : known;
            all.add(appender);
            return all;
        });
        watchers.forEach((watcher, group) -> {
            if (group.equals(groupOf(appender))) {
                watcher.accept(appender);
            }
        });
    }

    /** Passes on the appenders that a group gets from now on, until the future completes. */
    void watch(RaftGroupId group, Consumer<PipelinedAppender> watcher, CompletableFuture<?> until) {
        watchers.put(watcher, group);
        until.whenComplete((result, failure) -> watchers.remove(watcher));
    }

    void remove(PipelinedAppender appender) {
        appenders.computeIfPresent(groupOf(appender), (group, known) -> {
            known.remove(appender);
            return known.isEmpty() ? null : known;
        });
    }

    private static RaftGroupId groupOf(PipelinedAppender appender) {
        return appender.getServer().getMemberId().getGroupId();
    }

    /** The last index in a follower's log, as far as this leader knows; -1 if it is unknown. */
    long matchIndex(RaftGroupId group, RaftPeerId follower) {
        return of(group).stream()
                .filter(appender -> appender.getFollowerId().equals(follower))
                .mapToLong(appender -> appender.getFollower().getMatchIndex())
                .max()
                .orElse(-1);
    }

    /** The appenders of a group; none if this node does not lead it. */
    Set<PipelinedAppender> of(RaftGroupId group) {
        return appenders.getOrDefault(group, Set.of());
    }

    /** Sends the heartbeats of all groups that this node leads. Timer thread. */
    void tick() {
        if (!appenders.isEmpty()) {
            clock.advance();
        }
        appenders.forEach((group, ofGroup) -> {
            try {
                ofGroup.forEach(PipelinedAppender::tick);
                lookForMajority(group, ofGroup);
            } catch (RuntimeException e) { // the group is being closed; the heartbeats of the others must continue
                LOG.debug("{}: {}", group, e.toString());
            }
        });
    }

    /**
     * Makes a leader step down if a majority does not answer it. This replaces Ratis' check, which runs only in a group that was
     * idle for an election timeout.
     */
    private void lookForMajority(RaftGroupId group, Set<PipelinedAppender> ofGroup) {
        long silenceMsMax = settings.silenceMsMax() + settings.graceMs().applyAsLong(group);
        PipelinedAppender silent = null;
        for (PipelinedAppender appender : ofGroup) {
            if (!appender.hasAnsweredWithin(silenceMsMax)) {
                silent = appender;
            }
        }
        if (silent == null) {
            return;
        }
        Set<RaftPeerId> heard = new HashSet<>();
        ofGroup.stream()
                .filter(appender -> appender.hasAnsweredWithin(silenceMsMax))
                .forEach(appender -> heard.add(appender.getFollowerId()));
        if (!Majority.has(silent.getServer(), heard::contains) && steppingDown.add(group)) {
            blocking.execute(() -> stepDown(group));
        }
    }

    private void stepDown(RaftGroupId group) {
        try {
            LOG.warn("{} steps down: a majority has not answered for {} ms", group, settings.silenceMsMax());
            settings.servers()
                    .of(group)
                    .transferLeadershipAsync(new TransferLeadershipRequest(
                            clientId, settings.self(), group, callIds.incrementAndGet(), null, settings.timeoutMs()))
                    .whenComplete((reply, failure) -> steppingDown.remove(group));
        } catch (IOException | RuntimeException e) {
            LOG.warn("{} does not step down: {}", group, e.toString());
            steppingDown.remove(group);
        }
    }
}

package io.holdfast.consensus.ratis.host;

import java.io.File;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.RaftServerConfigKeys.Log;
import org.apache.ratis.server.RaftServerConfigKeys.Snapshot;
import org.apache.ratis.util.SizeInBytes;
import org.apache.ratis.util.TimeDuration;

/** The settings for Ratis, with reasons where they are not obvious. */
final class RaftProps extends RaftProperties {
    private static final int ENTRY_OVERHEAD_BYTES = 64 << 10;

    private volatile Path storage;
    private volatile long graceMs;
    /** Ratis reads the minimum and then the maximum of a timeout, and fails if the grace has shrunk in between. */
    private static final ThreadLocal<Long> GRACE_OF_MINIMUM = ThreadLocal.withInitial(() -> 0L);

    private RaftProps(Path storage) {
        this.storage = storage;
    }

    static RaftProps of(RaftSettings settings, Path storage) {
        RaftProps p = new RaftProps(storage);

        TimeDuration min = millis(settings.electionTimeoutMin().toMillis());
        TimeDuration max = millis(settings.electionTimeoutMax().toMillis());
        RaftServerConfigKeys.Rpc.setTimeoutMin(p, min);
        RaftServerConfigKeys.Rpc.setTimeoutMax(p, max);
        RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMin(p, min);
        RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMax(p, max);
        RaftServerConfigKeys.LeaderElection.setPreVote(p, true);
        // After a long pause, the process must continue as a follower. By default, Ratis would shut down.
        RaftServerConfigKeys.setCloseThreshold(p, TimeDuration.valueOf(365, TimeUnit.DAYS));
        // Ratis' servers also make all leaders step down after a pause of this length.
        RaftServerConfigKeys.LeaderElection.setLeaderStepDownWaitTime(p, TimeDuration.valueOf(365, TimeUnit.DAYS));
        RaftServerConfigKeys.Read.setOption(p, RaftServerConfigKeys.Read.Option.LINEARIZABLE);
        // Ratis' check is not sufficient; LeaderConfirmation replaces it.
        RaftServerConfigKeys.Read.setLeaderHeartbeatCheckEnabled(p, false);
        // The state machine's producer table answers retries, so this cache would only use memory.
        RaftServerConfigKeys.RetryCache.setExpiryTime(p, TimeDuration.ZERO);
        RaftServerConfigKeys.Read.ReadAfterWriteConsistent.setWriteIndexCacheExpiryTime(
                p, TimeDuration.valueOf(2, TimeUnit.SECONDS));

        SizeInBytes entry = SizeInBytes.valueOf(settings.entryBytesMax() + ENTRY_OVERHEAD_BYTES);
        Log.Appender.setBufferByteLimit(p, entry);
        // Ratis requires a write buffer that holds the largest entry.
        Log.setWriteBufferSize(p, SizeInBytes.valueOf(writeBufferBytes(settings)));
        Log.setSegmentSizeMax(p, SizeInBytes.valueOf(settings.logSegmentBytes()));
        Log.setPreallocatedSize(p, SizeInBytes.valueOf(Math.min(16 << 10, settings.logSegmentBytes())));
        Log.setSegmentCacheNumMax(p, 2);
        Log.setSegmentCacheSizeMax(p, SizeInBytes.valueOf(2 * settings.logSegmentBytes()));
        RaftServerConfigKeys.setStagingTimeout(p, TimeDuration.valueOf(30, TimeUnit.SECONDS));
        // If disabled, the receiving thread runs an append. If enabled, the append passes through two more threads, in
        // the same order.
        Log.setAppendEntriesComposeEnabled(p, false);
        Log.setLogMetadataEnabled(p, false);
        // A bad checksum stops the replica. Ratis must not truncate the log because of it.
        Log.setCorruptionPolicy(p, Log.CorruptionPolicy.EXCEPTION);
        Log.Appender.setInstallSnapshotEnabled(p, false);
        Log.setPurgeGap(p, 1);
        Log.setPurgeUptoSnapshotIndex(p, true);
        Log.setPurgePreservationLogNum(p, settings.logEntriesKept());
        Snapshot.setAutoTriggerEnabled(p, true);
        Snapshot.setAutoTriggerThreshold(p, settings.checkpointEntries());
        Snapshot.setTriggerWhenStopEnabled(p, true);
        Snapshot.setTriggerWhenRemoveEnabled(p, false);
        return p;
    }

    /** The direct memory of the metadata group's log. */
    static long writeBufferBytes(RaftSettings settings) {
        return settings.entryBytesMax() + ENTRY_OVERHEAD_BYTES + 8L;
    }

    /**
     * Sets the folder of the groups. While the server is built, Ratis opens all groups that it finds in this folder. The host opens groups
     * individually, so it sets the real folder only afterwards.
     */
    void setStorage(Path folder) {
        storage = folder;
    }

    /** The folder is no property, because Ratis would split its name at commas, and replace variables in it. */
    @Override
    public List<File> getFiles(String name, List<File> defaultValue) {
        return name.equals(RaftServerConfigKeys.STORAGE_DIR_KEY)
                ? List.of(new File(storage.toString()).getAbsoluteFile())
                : super.getFiles(name, defaultValue);
    }

    /** Lengthens the first election after a replica has opened. The timeouts of later ones are fixed when it opens. */
    void setGraceMs(long millis) {
        graceMs = millis;
    }

    @Override
    public TimeDuration getTimeDuration(String name, TimeDuration defaultValue, TimeUnit defaultUnit) {
        TimeDuration value = super.getTimeDuration(name, defaultValue, defaultUnit);
        if (name.equals(RaftServerConfigKeys.Rpc.FIRST_ELECTION_TIMEOUT_MIN_KEY)) {
            GRACE_OF_MINIMUM.set(graceMs);
            return value.add(millis(GRACE_OF_MINIMUM.get()));
        }
        return name.equals(RaftServerConfigKeys.Rpc.FIRST_ELECTION_TIMEOUT_MAX_KEY)
                ? value.add(millis(2 * GRACE_OF_MINIMUM.get()))
                : value;
    }

    /** Call it when the servers are built. Groups read their limit for pauses as the time for which a former leader is no candidate. */
    static void endWaitAfterStepDown(RaftProperties p) {
        RaftServerConfigKeys.LeaderElection.setLeaderStepDownWaitTime(p, TimeDuration.ONE_SECOND);
    }

    private static TimeDuration millis(long millis) {
        return TimeDuration.valueOf(millis, TimeUnit.MILLISECONDS);
    }
}

package io.holdfast.record;

/** The source of a topic that a restore has created: {@code backup:CLUSTER/TOPIC}, by their ids. */
public final class BackupSources {
    private static final String PREFIX = "backup:";

    private static final String NEWER_LOG = "+newer-log";

    private BackupSources() {}

    public static String of(String clusterId, long topicId) {
        return PREFIX + clusterId + "/" + topicId;
    }

    /** Marks the source of a topic whose records are newer than the positions of its groups. */
    public static String withNewerLog(String source) {
        return source + NEWER_LOG;
    }

    public static boolean hasNewerLog(String source) {
        return source.endsWith(NEWER_LOG);
    }

    public static boolean isBackup(String source) {
        return source.startsWith(PREFIX);
    }
}

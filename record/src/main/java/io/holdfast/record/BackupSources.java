package io.holdfast.record;

/** The source of a topic that a restore has created: {@code backup:CLUSTER/TOPIC}, by their ids. */
public final class BackupSources {
    private static final String PREFIX = "backup:";

    private BackupSources() {}

    public static String of(String clusterId, long topicId) {
        return PREFIX + clusterId + "/" + topicId;
    }

    public static boolean isBackup(String source) {
        return source.startsWith(PREFIX);
    }
}

package io.holdfast.storage.journal;

/**
 * The size of a journal.
 *
 * @param fileBytes a file that has reached this size is not continued
 * @param growthBytes a file grows by so much at a time, because a flush takes twice as long if it also has to write the file's size. 0 lets
 *     each flush add what it needs
 * @param filesMax if there are more files, the oldest is dropped as soon as no group needs it, and at twice as many in any case
 * @param heldBytesMax most data of entries that is kept in memory for those who will read it soon
 */
public record JournalSettings(long fileBytes, int growthBytes, int filesMax, long heldBytesMax) {
    private static final int FILES = 8;

    /** For a node whose journal keeps so many bytes of entries for followers that lag. */
    public static JournalSettings ofSize(long bytes) {
        long fileBytes = bytes / FILES;
        return new JournalSettings(fileBytes, (int) Math.min(2 << 20, fileBytes), FILES, 64 << 20);
    }

    public JournalSettings {
        if (fileBytes < 1 || fileBytes > 1 << 30 || growthBytes < 0 || filesMax < 2 || heldBytesMax < 0) {
            throw new IllegalArgumentException("a journal needs at least 2 files of at most 1 GiB, not " + filesMax
                    + " files of " + fileBytes + " bytes, and " + heldBytesMax + " bytes of memory");
        }
    }
}

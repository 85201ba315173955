package io.holdfast.consensus.engine;

import io.holdfast.storage.journal.FileCheck;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** The journals of a node, for the scrub and for metrics. Any thread but the loops; methods that can fail wait for them. */
public final class JournalHealth {
    private final List<SharedHost> hosts;

    JournalHealth(List<SharedHost> hosts) {
        this.hosts = hosts;
    }

    /** The checks of all files. The caller runs them, so the loops read nothing. */
    public List<FileCheck> checks() throws IOException {
        List<FileCheck> all = new ArrayList<>();
        for (SharedHost host : hosts) {
            all.addAll(host.loop().call(host.journal()::checks));
        }
        return all;
    }

    /** Has the file of a failed check replaced. Returns false if it is not damaged, but has left the journal. */
    public boolean replace(FileCheck failed) throws IOException {
        for (SharedHost host : hosts) {
            if (host.loop().call(() -> host.journal().damaged(failed))) {
                return true;
            }
        }
        return false;
    }

    /** Whether a start would not read the file any more. */
    public boolean isReplaced(FileCheck failed) throws IOException {
        for (SharedHost host : hosts) {
            if (host.loop().call(() -> host.journal().has(failed))) {
                return false;
            }
        }
        return failed.isFileGone();
    }

    /** Number of files in which a scrub or a read has found damage since the start. */
    public long damagedFiles() {
        return hosts.stream().mapToLong(host -> host.journal().damagedFiles()).sum();
    }
}

package io.holdfast.consensus.engine;

import io.holdfast.storage.journal.FileCheck;
import io.holdfast.storage.journal.JournalHealth;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Reaches the journal of each loop through that loop. */
final class HostedJournals implements JournalHealth {
    private final List<SharedHost> hosts;

    HostedJournals(List<SharedHost> hosts) {
        this.hosts = hosts;
    }

    @Override
    public List<FileCheck> checks() throws IOException {
        List<FileCheck> all = new ArrayList<>();
        for (SharedHost host : hosts) {
            all.addAll(host.loop().call(host.journal()::checks));
        }
        return all;
    }

    @Override
    public boolean replace(FileCheck failed) throws IOException {
        for (SharedHost host : hosts) {
            if (host.loop().call(() -> host.journal().damaged(failed))) {
                return true;
            }
        }
        return false;
    }

    @Override
    public boolean isReplaced(FileCheck failed) throws IOException {
        for (SharedHost host : hosts) {
            if (host.loop().call(() -> host.journal().has(failed))) {
                return false;
            }
        }
        return failed.isFileGone();
    }

    @Override
    public long damagedFiles() {
        return hosts.stream().mapToLong(host -> host.journal().damagedFiles()).sum();
    }
}

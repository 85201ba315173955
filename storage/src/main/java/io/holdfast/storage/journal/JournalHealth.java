package io.holdfast.storage.journal;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;

/** The journals of a node, for the scrub, for repairs, for erasures and for metrics. Any thread but their writers; methods that can fail wait for the writers. */
public record JournalHealth(List<? extends Owner> owners) {
    /** Has the thread that writes a journal. */
    public interface Owner {
        Journal journal();

        /** Runs a question on that thread. */
        <T> T ask(Function<Journal, T> question) throws IOException;
    }

    public JournalHealth and(JournalHealth others) {
        return new JournalHealth(
                Stream.<Owner>concat(owners.stream(), others.owners.stream()).toList());
    }

    /** The checks of all files. The caller runs them, so the writers read nothing. */
    public List<FileCheck> checks() throws IOException {
        return fromAll(Journal::checks);
    }

    /** Has the file of a failed check replaced. Returns false if it is not damaged, but has left the journal. */
    public boolean replace(FileCheck failed) throws IOException {
        return isTrueOfAny(journal -> journal.damaged(failed));
    }

    /** Whether a start would not read the file any more. */
    public boolean isReplaced(FileCheck failed) throws IOException {
        return !isTrueOfAny(journal -> journal.has(failed)) && failed.isFileGone();
    }

    /** The gaps for which logs have refused to open. */
    public List<LogGap> gaps() throws IOException {
        return fromAll(LogGap::in);
    }

    /** The entries that another node lacks; empty if this one lacks some too. */
    public List<LogGap.Copy> copy(LogGap gap) throws IOException {
        return fromAll(unchecked(gap::copyFrom));
    }

    /** Returns when the log has the copies on disk; false if they do not fit it. */
    public boolean fill(LogGap gap, List<LogGap.Copy> copies) throws IOException {
        return isTrueOfAny(unchecked(journal -> gap.fill(journal, copies)));
    }

    /** See {@link Journal#erase}. A group can have entries in any journal, because it may have changed its engine. */
    public CompletableFuture<Void> erase(Set<UUID> groups) throws IOException {
        return CompletableFuture.allOf(
                fromAll(journal -> List.of(journal.erase(groups))).toArray(CompletableFuture<?>[]::new));
    }

    private interface Work<T> {
        T on(Journal journal) throws IOException;
    }

    private static <T> Function<Journal, T> unchecked(Work<T> work) {
        return journal -> {
            try {
                return work.on(journal);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        };
    }

    private <T> List<T> fromAll(Function<Journal, List<T>> question) throws IOException {
        List<T> all = new ArrayList<>();
        for (Owner owner : owners) {
            all.addAll(owner.ask(question));
        }
        return all;
    }

    private boolean isTrueOfAny(Function<Journal, Boolean> question) throws IOException {
        for (Owner owner : owners) {
            if (owner.ask(question)) {
                return true;
            }
        }
        return false;
    }

    /** Number of files in which a scrub or a read has found damage since the start. */
    public long damagedFiles() {
        return owners.stream()
                .mapToLong(owner -> owner.journal().damagedFiles())
                .sum();
    }
}

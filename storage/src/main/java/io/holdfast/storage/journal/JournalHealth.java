package io.holdfast.storage.journal;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;

/** The journals of a node, for the scrub and for metrics. Any thread but their writers; methods that can fail wait for the writers. */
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
        List<FileCheck> all = new ArrayList<>();
        for (Owner owner : owners) {
            all.addAll(owner.ask(Journal::checks));
        }
        return all;
    }

    /** Has the file of a failed check replaced. Returns false if it is not damaged, but has left the journal. */
    public boolean replace(FileCheck failed) throws IOException {
        return isTrueOfAny(journal -> journal.damaged(failed));
    }

    /** Whether a start would not read the file any more. */
    public boolean isReplaced(FileCheck failed) throws IOException {
        return !isTrueOfAny(journal -> journal.has(failed)) && failed.isFileGone();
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

package io.holdfast.storage.journal;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.storage.journal.GroupLog.LogEntry;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;

/** What the groups of a journal should have: their votes, and their entries after the checkpoint. */
final class JournalModel {
    private final Map<UUID, Group> groups = new TreeMap<>();

    static final class Group {
        long term;
        String votedFor;
        long checkpoint;
        long checkpointTerm;
        final List<String> entries = new ArrayList<>();
        final List<Long> terms = new ArrayList<>();

        long last() {
            return checkpoint + entries.size();
        }

        long termAt(long index) {
            return index == checkpoint ? checkpointTerm : terms.get((int) (index - checkpoint - 1));
        }

        private Group copy() {
            Group copy = new Group();
            copy.term = term;
            copy.votedFor = votedFor;
            copy.checkpoint = checkpoint;
            copy.checkpointTerm = checkpointTerm;
            copy.entries.addAll(entries);
            copy.terms.addAll(terms);
            return copy;
        }
    }

    Group group(UUID id) {
        return groups.computeIfAbsent(id, added -> new Group());
    }

    void delete(UUID id) {
        groups.remove(id);
    }

    JournalModel copy() {
        JournalModel copy = new JournalModel();
        groups.forEach((id, group) -> copy.groups.put(id, group.copy()));
        return copy;
    }

    /** Opens the groups of a journal that was just opened, and compares them. */
    void checkOpened(Journal journal) throws IOException {
        for (Map.Entry<UUID, Group> each : groups.entrySet()) {
            journal.group(each.getKey()).open(each.getValue().checkpoint, each.getValue().checkpointTerm);
        }
        check(journal);
    }

    void check(Journal journal) throws IOException {
        for (Map.Entry<UUID, Group> each : groups.entrySet()) {
            Group expected = each.getValue();
            GroupLog log = journal.group(each.getKey());
            assertThat(log.term()).isEqualTo(expected.term);
            assertThat(log.votedFor()).isEqualTo(expected.votedFor);
            assertThat(log.start()).isLessThanOrEqualTo(expected.checkpoint);
            assertThat(log.last()).isEqualTo(expected.last());
            assertThat(log.neededBytes())
                    .isEqualTo(expected.entries.stream()
                            .mapToLong(entry -> Batch.ENTRY_BYTES + entry.length())
                            .sum());
            for (long index = expected.checkpoint + 1; index <= expected.last(); index++) {
                LogEntry entry = log.read(index);
                byte[] data = new byte[entry.data().remaining()];
                entry.data().get(data);
                assertThat(entry.term()).isEqualTo(expected.termAt(index));
                assertThat(log.termAt(index)).isEqualTo(expected.termAt(index));
                assertThat(new String(data, java.nio.charset.StandardCharsets.UTF_8))
                        .isEqualTo(expected.entries.get((int) (index - expected.checkpoint - 1)));
                assertThat(entry.isMembers())
                        .isEqualTo(isMembers(expected.entries.get((int) (index - expected.checkpoint - 1))));
            }
        }
        assertThat(journal.groups()).containsAll(groups.keySet());
    }

    static boolean isMembers(String data) {
        return data.startsWith("members");
    }
}

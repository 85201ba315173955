package io.holdfast.consensus.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.consensus.engine.SharedTrio.Node;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.consensus.ratis.RaftTrio;
import io.holdfast.storage.journal.Journal;
import io.holdfast.storage.journal.JournalSettings;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SeveralLoopsTest {
    private static final JournalSettings SETTINGS = new JournalSettings(1 << 20, 0, 8, 1 << 20);

    @TempDir
    Path folder;

    private SharedTrio trio;

    @BeforeEach
    void create() throws IOException {
        trio = new SharedTrio(folder, 2, SETTINGS);
    }

    private void start(int loops) throws IOException {
        IntStream.range(0, 3).forEach(i -> trio.node(i).setLoops(loops));
        trio.startAll();
    }

    @AfterEach
    void stop() throws IOException {
        trio.close();
    }

    @Test
    void shouldFindEachLogAfterAStartWithFewerLoops() throws Exception {
        start(2);
        for (GroupId group : trio.groups()) {
            trio.awaitLeader(group).write(group, "one");
        }
        trio.close();

        start(1);

        for (GroupId group : trio.groups()) {
            assertThat(trio.awaitLeader(group).freshTexts(group)).containsExactly("one");
        }
        SharedHosts hosts = trio.node(0).hosts();
        assertThat(hosts.hostOf(trio.groups().get(0)))
                .isNotSameAs(hosts.hostOf(trio.groups().get(1)));
        assertThat(hosts.journalHealth().checks()).hasSizeGreaterThanOrEqualTo(2);
    }

    /** The other loop of the node still sends signs of life. */
    @Test
    void shouldElectAnotherLeaderIfItsLoopStalls() throws Exception {
        start(2);
        GroupId group = trio.groups().get(0);
        Node stalled = trio.awaitLeader(group);
        stalled.write(group, "one");
        CompletableFuture<Void> flush = new CompletableFuture<>();
        stalled.host().loop().execute(flush::join);
        try {
            RaftTrio.await(() -> IntStream.range(0, 3)
                    .mapToObj(trio::node)
                    .anyMatch(node -> node != stalled && node.replica(group).isReadyLeader()));
        } finally {
            flush.complete(null);
        }
        assertThat(trio.awaitLeader(group).texts(group)).containsExactly("one");
    }

    @Test
    void shouldNotStartWithTwoLogsOfAGroup() throws Exception {
        Node node = trio.node(0);
        for (Path path : new JournalFolders(node.journals()).atLeast(2)) {
            try (Journal journal = Journal.open(path, SETTINGS)) {
                journal.group(trio.groups().get(0).uuid()).vote(1, null);
                journal.flush();
            }
        }

        assertThatThrownBy(() -> node.start(trio.peers())).hasMessageContaining("the journals 1 and 2 both have a log");
    }

    @Test
    void shouldDeleteTheJournalsOfAllLoops() throws Exception {
        start(3);
        trio.close();
        Path journals = trio.node(0).journals();

        assertThat(new JournalFolders(journals).delete()).isTrue();

        assertThat(journals).isEmptyDirectory();
    }
}

package io.holdfast.consensus.engine;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.consensus.engine.SharedTrio.Node;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.consensus.ratis.RaftTrio;
import io.holdfast.storage.journal.JournalSettings;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The limits of age and size, with running replicas. */
class JournalLimitsTest {
    private static final int NEEDED_BYTES_MAX = 100_000;
    private static final String LARGE = "x".repeat(10_000);

    @TempDir
    Path folder;

    private final AtomicLong nowMs = new AtomicLong(System.currentTimeMillis());
    private SharedTrio trio;

    @BeforeEach
    void create() throws IOException {
        trio = new SharedTrio(
                folder,
                2,
                new JournalSettings(1 << 20, 0, 8, 1 << 20, NEEDED_BYTES_MAX, Duration.ofDays(1), nowMs::get));
    }

    @AfterEach
    void stop() throws IOException {
        trio.close();
    }

    @Test
    void shouldEraseRecordsOfIdleAndDeletedReplicas() throws Exception {
        Node node = trio.node(0);
        node.start(List.of(node.peer()));
        for (GroupId group : trio.groups()) {
            trio.awaitLeader(group).write(group, "a secret");
        }
        node.replica(trio.groups().get(1)).delete();
        assertThat(isInJournal("a secret")).isTrue();

        nowMs.addAndGet(Duration.ofDays(1).toMillis());

        RaftTrio.await(() -> !isInJournal("a secret"));
        node.stop();
        assertThat(isInJournal("a secret")).isFalse();
    }

    private boolean isInJournal(String text) {
        try (var files = Files.list(folder.resolve("journal-1"))) {
            for (Path file : files.toList()) {
                if (Files.readString(file, ISO_8859_1).contains(text)) {
                    return true;
                }
            }
            return false;
        } catch (NoSuchFileException e) {
            return isInJournal(text);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    void shouldRefuseEntriesOnlyWhileTheLeaderTakesNoCheckpoint() throws Exception {
        Node node = trio.node(0);
        node.start(List.of(node.peer()));
        GroupId stuck = trio.groups().get(0);
        GroupId other = trio.groups().get(1);
        trio.awaitLeader(stuck).machine(stuck).delayCheckpoints(true);
        for (int i = 0; i < 5; i++) {
            node.write(stuck, LARGE);
        }

        assertThat(SharedTrio.propose(node.replica(stuck), LARGE))
                .failsWithin(Duration.ofMinutes(1))
                .withThrowableThat()
                .withMessageContaining("waits for a checkpoint");
        trio.awaitLeader(other).write(other, LARGE);

        node.machine(stuck).delayCheckpoints(false);
        RaftTrio.await(() -> tryToWrite(stuck));
    }

    @Test
    void shouldNotWaitForACopyUntilTheLogIsFull() throws Exception {
        Node node = trio.node(0);
        node.start(List.of(node.peer()));
        GroupId group = trio.groups().get(0);
        TextMachine machine = trio.awaitLeader(group).machine(group);
        machine.waitForPeer();

        for (int i = 0; i < 4; i++) { // the fifth would fill the log
            node.write(group, LARGE);
        }

        RaftTrio.await(() -> machine.lastApplied().equals(machine.checkpointed()));
    }

    @Test
    void shouldLeaveAFollowerBehindWhileItTakesNoCheckpoint() throws Exception {
        trio.startAll();
        GroupId group = trio.groups().get(0);
        Node follower = trio.node(trio.awaitLeader(group).peer().nodeId() % 3);
        follower.machine(group).delayCheckpoints(true);
        for (int i = 1; i <= 5; i++) { // one by one, because a follower takes all entries of a message or none
            int count = i;
            RaftTrio.await(() -> tryToWrite(group));
            RaftTrio.await(() -> follower.replica(group).logEnd().index() > count);
        }

        RaftTrio.await(() -> {
            if (follower.replica(group).isLeader()) { // a busy machine can cause an election
                Node next = trio.node(follower.peer().nodeId() % 3);
                follower.replica(group).transferLeadership(next.peer(), Duration.ofSeconds(1));
            }
            Node leader = trio.leader(group);
            return tryToWrite(group) && leader != null && leader.texts(group).size() >= 12;
        });
        RaftTrio.await(() -> follower.texts(group).size() >= 4);
        assertThat(follower.texts(group)).hasSizeLessThan(12);

        follower.machine(group).delayCheckpoints(false);
        RaftTrio.await(() -> follower.texts(group).size() >= 12);
    }

    private boolean tryToWrite(GroupId group) {
        Node leader = trio.leader(group);
        return leader != null
                && SharedTrio.propose(leader.replica(group), LARGE)
                        .handle((reply, failure) -> failure == null)
                        .join();
    }
}

package io.holdfast.consensus.engine;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.consensus.InlineApplier;
import io.holdfast.consensus.raft.EntryId;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.storage.journal.GroupLog;
import io.holdfast.storage.journal.Journal;
import io.holdfast.storage.journal.JournalSettings;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ApplicationTest {
    private static final int REPLICAS = 30;
    private static final List<String> TEXTS =
            IntStream.range(0, 1500).mapToObj(Integer::toString).toList();

    private final Queue<Runnable> workers = new ArrayDeque<>();
    private final ApplyQueue queue = new ApplyQueue(workers::add, () -> {});
    private final Queue<Replica> touched = new ArrayDeque<>();

    private final class Replica {
        final TextMachine machine;
        final Application application;

        Replica(Journal journal, GroupId group) throws IOException {
            GroupLog log = journal.group(group.uuid());
            log.open(0, 0);
            for (String text : TEXTS) {
                log.append(1, false, ByteBuffer.wrap(text.getBytes(UTF_8)));
            }
            machine = new TextMachine(group, new TextMachine.Disk(), Map.of());
            machine.skip(EntryId.NONE, null);
            application = new Application(
                    machine,
                    log,
                    new Proposals(Runnable::run),
                    queue,
                    new InlineApplier(() -> 0, new AtomicInteger()),
                    () -> touched.add(this));
        }
    }

    @Test
    void shouldNotReadTheBacklogsOfAllReplicasAtOnce(@TempDir Path folder) throws IOException {
        try (Journal journal = Journal.open(folder, new JournalSettings(64 << 20, 0, 8, 0))) {
            List<Replica> replicas = new ArrayList<>();
            for (int partition = 0; partition < REPLICAS; partition++) {
                replicas.add(new Replica(journal, GroupId.ofPartition(1, partition)));
            }
            touched.addAll(replicas);

            turn();

            assertThat(replicas.stream()
                            .filter(replica -> !replica.application.idle().isDone()))
                    .hasSizeBetween(1, REPLICAS / 2);
            while (!workers.isEmpty()) {
                workers.remove().run();
                turn();
            }
            assertThat(replicas)
                    .allSatisfy(replica -> assertThat(replica.machine.texts()).isEqualTo(TEXTS));
        }
    }

    private void turn() throws IOException {
        queue.finish();
        while (!touched.isEmpty()) {
            touched.remove().application.applyTo(TEXTS.size(), false);
        }
        queue.start();
    }
}

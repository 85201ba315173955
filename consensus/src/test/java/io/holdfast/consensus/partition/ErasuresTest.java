package io.holdfast.consensus.partition;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.consensus.raft.CheckpointSource;
import io.holdfast.consensus.raft.EmptyLog;
import io.holdfast.consensus.raft.EntryId;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.consensus.stream.StreamTable;
import io.holdfast.internal.v1.ComponentCommand;
import io.holdfast.internal.v1.PartitionCommand;
import io.holdfast.internal.v1.StreamCommand;
import io.holdfast.internal.v1.StreamRules;
import io.holdfast.storage.log.LogSettings;
import io.holdfast.storage.log.OffsetRange;
import io.holdfast.storage.state.StateTables;
import io.holdfast.v1.StreamConfig;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ErasuresTest {
    private static final GroupId GROUP = GroupId.ofPartition(1, 0);

    @TempDir
    Path folder;

    @Test
    void shouldEraseInAReplicaThatCopiesACheckpointInPlaceOfTheCommand() throws Exception {
        try (StateTables first = tables("leader");
                StateTables second = tables("copy")) {
            BareMachine leader = open("leader", first, null);
            List<ByteBuffer> commands = List.of(
                    command(StreamCommand.newBuilder()),
                    BareMachine.append("a"),
                    BareMachine.append("secret"),
                    BareMachine.append("b"),
                    BareMachine.append("c"),
                    BareMachine.append("d"),
                    command(StreamCommand.newBuilder().setErased(1)));
            for (int i = 0; i < commands.size(); i++) {
                leader.machine().apply(new EntryId(1, i + 1), commands.get(i));
            }
            BareMachine copy = open("copy", second, leader.asSource());
            copy.machine().install(1, new EntryId(1, commands.size() + 1)).join();
            copy.machine().logContinues();
            assertThat(bytesOf(copy)).contains("secret");

            Erasures afterRestart = new Erasures(folder.resolve("copy/erasing"));
            OffsetRange offsets = afterRestart.take(GROUP);
            boolean isDone = ((PartitionMachine) copy.machine()).erase(offsets, Long.MAX_VALUE, () -> false);
            afterRestart.done(GROUP);

            assertThat(isDone).isTrue();
            assertThat(bytesOf(copy)).doesNotContain("secret");
            assertThat(copy.values()).containsExactly("a", "b", "c", "d");
            assertThat(new Erasures(folder.resolve("copy/erasing")).waiting()).isEmpty();
            leader.machine().close();
            copy.machine().close();
        }
    }

    @Test
    void shouldKeepAnErasureThatArrivesDuringAnEarlierOne() throws IOException {
        Erasures erasures = new Erasures(folder);
        erasures.add(GROUP, new OffsetRange(1, 2));
        erasures.take(GROUP);

        erasures.add(GROUP, new OffsetRange(7, 8));
        erasures.done(GROUP);

        assertThat(erasures.take(GROUP)).isEqualTo(new OffsetRange(7, 8));
        assertThat(new Erasures(folder).waiting()).containsExactly(GROUP);
    }

    private StateTables tables(String node) throws IOException {
        return StateTables.open(Files.createDirectory(folder.resolve(node)).resolve("state"), folder.resolve("native"));
    }

    private BareMachine open(String node, StateTables tables, CheckpointSource source) throws IOException {
        BareMachine bare =
                new BareMachine(GROUP, folder.resolve(node).resolve("log"), new LogSettings(1 << 20), tables, source);
        bare.machine().open(new EmptyLog());
        return bare;
    }

    private static ByteBuffer command(StreamCommand.Builder command) {
        command.setRules(StreamRules.newBuilder().setTopic("people").setConfig(StreamConfig.getDefaultInstance()));
        return ByteBuffer.wrap(PartitionCommand.newBuilder()
                .addComponents(ComponentCommand.newBuilder()
                        .setComponent(StreamTable.TYPE.id())
                        .setCommand(command.build().toByteString()))
                .build()
                .toByteArray());
    }

    private static String bytesOf(BareMachine replica) throws IOException {
        StringBuilder all = new StringBuilder();
        try (Stream<Path> files = Files.list(replica.log().directory())) {
            for (Path file : files.toList()) {
                all.append(Files.readString(file, ISO_8859_1));
            }
        }
        return all.toString();
    }
}

package io.holdfast.consensus.ratis.files;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.consensus.ratis.SavedLog;
import io.holdfast.storage.log.DamagedLogException;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Random;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.storage.RaftStorage;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class KnownMembersTest {
    @TempDir
    private Path folder;

    private SavedLog log;
    private Path file;
    private byte[] bytes;
    private LogEntryProto members;

    @BeforeEach
    void write() throws Exception {
        log = SavedLog.write(folder, 1 << 20, new Random(1), 100);
        file = log.group().resolve("current").resolve("raft-meta.conf");
        bytes = Files.readAllBytes(file);
        members = LogEntryProto.parseFrom(bytes);
    }

    /** One that makes the change a later one looks as if the process had stopped before it wrote the checksum. */
    @Test
    void shouldNotBelieveInOtherMembersAfterABitHasFlipped() throws Exception {
        int believed = 0;
        for (int bit = 0; bit < bytes.length * Byte.SIZE; bit++) {
            byte[] flipped = bytes.clone();
            flipped[bit / Byte.SIZE] ^= (byte) (1 << bit % Byte.SIZE);
            Files.write(file, flipped);
            try {
                check();
                LogEntryProto read = LogEntryProto.parseFrom(flipped);
                assertThat(read.getIndex()).isGreaterThan(members.getIndex());
                assertThat(read.getConfigurationEntry()).isEqualTo(members.getConfigurationEntry());
                believed++;
            } catch (DamagedLogException damaged) {
                assertThat(damaged).hasMessageContaining("raft-meta.conf");
            }
        }
        assertThat(believed).isLessThan(Byte.SIZE);

        Files.delete(file);
        assertThatThrownBy(this::check).isInstanceOf(DamagedLogException.class);
    }

    @Test
    void shouldFindAnUnreadableFileWithoutItsChecksum() throws Exception {
        try (DirectoryStream<Path> checksums = Files.newDirectoryStream(file.getParent(), "members_*")) {
            Files.delete(checksums.iterator().next());
        }
        assertThatCode(this::check).doesNotThrowAnyException();

        Files.write(file, new byte[bytes.length]);
        assertThatThrownBy(this::check).isInstanceOf(DamagedLogException.class);
    }

    @Test
    void shouldBelieveInALaterChangeWithoutItsChecksum() throws Exception {
        Files.write(
                file,
                members.toBuilder().setIndex(members.getIndex() + 1).build().toByteArray());
        assertThatCode(this::check).doesNotThrowAnyException();

        try (RaftStorage storage = log.storage()) {
            KnownMembers.copy(storage);
        }
        Files.write(file, bytes);
        assertThatThrownBy(this::check).isInstanceOf(DamagedLogException.class);
    }

    /** After a start, Ratis writes the file for each change that it applies again. The process can stop before it writes the checksum. */
    @Test
    void shouldBelieveInAnEarlierChangeThatFollowsTheCheckpoint() throws Exception {
        Files.write(
                file,
                members.toBuilder().setIndex(members.getIndex() + 1).build().toByteArray());
        try (RaftStorage storage = log.storage()) {
            KnownMembers.copy(storage);
        }
        Files.write(file, bytes);

        assertThatCode(() -> check(members.getIndex() - 1)).doesNotThrowAnyException();
    }

    private void check() throws IOException {
        check(members.getIndex());
    }

    private void check(long checkpointIndex) throws IOException {
        try (RaftStorage storage = log.storage()) {
            KnownMembers.check(storage.getStorageDir().getRoot().toPath(), checkpointIndex);
        }
    }
}

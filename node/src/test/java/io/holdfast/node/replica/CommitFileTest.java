package io.holdfast.node.replica;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ImmutableMap;
import io.holdfast.consensus.raft.EntryId;
import io.holdfast.consensus.raft.GroupId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CommitFileTest {
    private static final GroupId PARTITION = GroupId.ofPartition(7, 0);
    private static final Map<GroupId, EntryId> COMMITS =
            ImmutableMap.of(GroupId.METADATA, new EntryId(1, 5), PARTITION, new EntryId(2, 9));

    private CommitFile file;

    @BeforeEach
    void write(@TempDir Path folder) throws IOException {
        file = new CommitFile(folder.resolve("commits"), "a");
        file.write(COMMITS);
    }

    @Test
    void shouldPreferTheNewerRowOfAGroup() throws IOException {
        file.write(Map.of(PARTITION, new EntryId(2, 10)));

        assertThat(file.read()).isEqualTo(Map.of(PARTITION, new EntryId(2, 10)));
    }

    @Test
    void shouldSkipDamagedAndIncompleteRows() throws IOException {
        byte[] bytes = Files.readAllBytes(file.path());
        bytes[31] ^= 2;
        Files.write(file.path(), Arrays.copyOf(bytes, bytes.length + 3));

        assertThat(file.read()).containsOnlyKeys(PARTITION);
    }

    @Test
    void shouldIgnoreTheRowsOfAnotherIncarnation() throws IOException {
        assertThat(file.read()).isEqualTo(COMMITS);
        assertThat(new CommitFile(file.path(), "b").read()).isEmpty();
    }
}

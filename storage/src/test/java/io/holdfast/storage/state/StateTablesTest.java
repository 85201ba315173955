package io.holdfast.storage.state;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.storage.log.DamagedLogException;
import io.holdfast.storage.log.DurableDirectory;
import io.holdfast.storage.state.StateTables.Table;
import io.holdfast.storage.state.StateTables.Update;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StateTablesTest {
    @TempDir
    Path directory;

    @Test
    void shouldKeepUpdatesOverReopening() throws Exception {
        try (StateTables tables = open()) {
            tables.write(new Update()
                    .put(Table.COMPONENTS, bytes("a1"), bytes("one"))
                    .put(Table.COMPONENTS, bytes("a2"), bytes("two"))
                    .put(Table.COMPONENTS, bytes("b1"), bytes("three"))
                    .put(Table.CHECKPOINTS, bytes("a1"), bytes("elsewhere")));
        }
        try (StateTables tables = open()) {
            assertThat(rows(tables, "a")).containsExactly("a1=one", "a2=two");
            tables.write(new Update()
                    .deletePrefix(Table.COMPONENTS, bytes("a"))
                    .put(Table.COMPONENTS, bytes("a3"), bytes("x")));
            assertThat(rows(tables, "")).containsExactly("a3=x", "b1=three");
            assertThat(tables.get(Table.CHECKPOINTS, bytes("a1"))).isEqualTo(bytes("elsewhere"));
        }
    }

    @Test
    void shouldDeletePrefixesThatEndInTheHighestByte() throws Exception {
        byte[] prefix = {1, (byte) 0xFF};
        try (StateTables tables = open()) {
            tables.write(new Update()
                    .put(Table.COMPONENTS, new byte[] {1, (byte) 0xFF, 5}, bytes("gone"))
                    .put(Table.COMPONENTS, new byte[] {2, 0}, bytes("kept")));
            tables.write(new Update().deletePrefix(Table.COMPONENTS, prefix));
            assertThat(rows(tables, "")).hasSize(1);
        }
    }

    @Test
    void shouldFailTypedAfterClosing() throws Exception {
        StateTables tables = open();
        tables.close();
        tables.close();
        assertThatThrownBy(() -> tables.get(Table.NODE, bytes("k"))).isInstanceOf(IOException.class);
    }

    /** Each file is damaged at several places, in several ways. The tables must have all rows, or not open. */
    @Test
    void shouldNeverOpenWithoutAFlushedUpdate() throws Exception {
        List<String> written = writeOverRestarts();
        Map<Path, byte[]> intact = files();

        for (Map.Entry<Path, byte[]> file : intact.entrySet()) {
            String name = file.getKey().getFileName().toString();
            if (!name.matches("CURRENT|MANIFEST.*|.*\\.log|.*\\.sst|flushed")) {
                continue;
            }
            byte[] bytes = file.getValue();
            int places = name.endsWith(".sst") ? 1 : 8;
            for (int place = 0; place < places; place++) {
                int at = (int) ((long) bytes.length * place / places);
                restore(intact);
                byte[] flipped = bytes.clone();
                flipped[at] ^= 1;
                Files.write(file.getKey(), flipped);
                assertWholeOrRefused(written, name + " with a wrong bit at " + at);
                restore(intact);
                Files.write(file.getKey(), Arrays.copyOf(bytes, at));
                assertWholeOrRefused(written, name + " cut at " + at);
            }
            restore(intact);
            Files.delete(file.getKey());
            assertWholeOrRefused(written, name + " deleted");
        }
    }

    @Test
    void shouldOpenWithoutUpdatesThatWereNotFlushed() throws Exception {
        List<String> written = writeOverRestarts();
        long flushedBytes;
        try (StateTables tables = open()) {
            tables.write(new Update().put(Table.NODE, bytes("k"), bytes("flushed")));
            flushedBytes = Files.size(writeAheadLog());
            tables.writeAhead(new Update().put(Table.COMPONENTS, bytes("y"), new byte[100_000]));
            tables.writeAhead(new Update().put(Table.COMPONENTS, bytes("z"), bytes("its page reached the disk")));
        }
        byte[] log = Files.readAllBytes(writeAheadLog());
        Arrays.fill(log, (int) flushedBytes + 100, (int) flushedBytes + 4196, (byte) 7);
        Files.write(writeAheadLog(), log);

        for (int start = 0; start < 2; start++) {
            try (StateTables tables = open()) {
                assertThat(rows(tables, "")).isEqualTo(written);
                assertThat(tables.get(Table.NODE, bytes("k"))).isEqualTo(bytes("flushed"));
            }
        }
    }

    @Test
    void shouldOpenTablesOfAVersionWithoutAMarkUnlessTheirLogIsDamaged() throws Exception {
        List<String> written = writeOverRestarts();
        Files.delete(directory.resolve("state/flushed"));
        Map<Path, byte[]> intact = files();
        byte[] log = Files.readAllBytes(writeAheadLog());

        log[20] ^= 1;
        Files.write(writeAheadLog(), log);
        assertThatThrownBy(this::open).isInstanceOf(DamagedLogException.class);

        restore(intact);
        Files.write(writeAheadLog(), Arrays.copyOf(log, 25), StandardOpenOption.APPEND); // an incomplete update
        try (StateTables tables = open()) {
            assertThat(rows(tables, "")).isEqualTo(written);
        }
    }

    @Test
    void shouldOpenTablesOfAVersionWithoutAMarkAfterAPowerFailure() throws Exception {
        List<String> written = writeOverRestarts();
        int flushedBytes;
        try (StateTables tables = open()) {
            tables.write(new Update().put(Table.NODE, bytes("k"), bytes("flushed")));
            flushedBytes = (int) Files.size(writeAheadLog());
            for (int i = 0; i < 40; i++) {
                tables.writeAhead(new Update()
                        .delete(Table.COMPONENTS, bytes("x"))
                        .deletePrefix(Table.COMPONENTS, bytes("w"))
                        .put(Table.COMPONENTS, bytes("y" + i), bytes("v".repeat(1000))));
            }
            tables.write(new Update().put(Table.CHECKPOINTS, bytes("c"), bytes("the power fails during its flush")));
        }
        Files.delete(directory.resolve("state/flushed"));
        Map<Path, byte[]> intact = files();

        for (int lostPage : List.of(0, 3, 7, 8)) {
            restore(intact);
            zero(Math.max(flushedBytes, lostPage * 4096), (lostPage + 1) * 4096);

            try (StateTables tables = open()) {
                assertThat(rows(tables, "k")).isEqualTo(written);
                assertThat(tables.get(Table.NODE, bytes("k"))).isEqualTo(bytes("flushed"));
                assertThat(tables.get(Table.CHECKPOINTS, bytes("c"))).isNull();
            }
        }
    }

    @Test
    void shouldNotTakeZerosBeforeAFlushForAPowerFailure() throws Exception {
        try (StateTables tables = open()) {
            for (int i = 0; i < 5; i++) {
                tables.write(new Update()
                        .put(Table.COMPONENTS, bytes("k"), bytes("v".repeat(1000)))
                        .put(Table.CHECKPOINTS, bytes("c"), bytes("v")));
            }
        }
        Files.delete(directory.resolve("state/flushed"));

        zero(0, 512);

        assertThatThrownBy(this::open).isInstanceOf(DamagedLogException.class);
    }

    private void zero(int from, int until) throws IOException {
        byte[] log = Files.readAllBytes(writeAheadLog());
        Arrays.fill(log, from, until, (byte) 0);
        Files.write(writeAheadLog(), log);
    }

    /** Leaves rows in table files and in the write-ahead log. */
    private List<String> writeOverRestarts() throws IOException {
        List<String> written = new ArrayList<>();
        for (int start = 0; start < 3; start++) {
            try (StateTables tables = open()) {
                for (int i = 0; i < 5; i++) {
                    tables.write(new Update().put(Table.COMPONENTS, bytes("k" + start + i), bytes("v")));
                    written.add("k" + start + i + "=v");
                }
            }
        }
        return written;
    }

    private void assertWholeOrRefused(List<String> written, String damage) throws IOException {
        try (StateTables tables = open()) {
            assertThat(rows(tables, "")).as(damage).isEqualTo(written);
        } catch (IOException e) {
            assertThat(e).as(damage).hasMessageContaining("holdfast node repair");
            assertThatThrownBy(this::open).as("%s, at the next start", damage).isInstanceOf(DamagedLogException.class);
        }
    }

    private Path writeAheadLog() throws IOException {
        return files().keySet().stream()
                .filter(file -> file.toString().endsWith(".log"))
                .max(Comparator.naturalOrder())
                .orElseThrow();
    }

    private Map<Path, byte[]> files() throws IOException {
        Map<Path, byte[]> files = new TreeMap<>();
        try (Stream<Path> all = Files.list(directory.resolve("state"))) {
            for (Path file : all.toList()) {
                files.put(file, Files.readAllBytes(file));
            }
        }
        return files;
    }

    private void restore(Map<Path, byte[]> files) throws IOException {
        DurableDirectory.deleteTree(directory.resolve("state"));
        Files.createDirectory(directory.resolve("state"));
        for (Map.Entry<Path, byte[]> file : files.entrySet()) {
            Files.write(file.getKey(), file.getValue());
        }
    }

    private StateTables open() throws IOException {
        return StateTables.open(directory.resolve("state"), directory.resolve("native"));
    }

    private static List<String> rows(StateTables tables, String prefix) throws IOException {
        List<String> rows = new ArrayList<>();
        tables.scan(
                Table.COMPONENTS, bytes(prefix), (k, v) -> rows.add(new String(k, UTF_8) + "=" + new String(v, UTF_8)));
        return rows;
    }

    private static byte[] bytes(String text) {
        return text.getBytes(UTF_8);
    }
}

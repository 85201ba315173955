package io.holdfast.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.cli.backup.Snapshot.ItemsPart;
import io.holdfast.cli.copy.CallBuffer;
import io.holdfast.client.ExportedPage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ItemFileTest {
    private static final String NAME = "backups/x.sessions";

    @TempDir
    Path folder;

    private ItemFile file() {
        return new ItemFile(PlainStore.inFolder(folder), NAME);
    }

    private ItemsPart write(Function<String, ExportedPage> pages) throws IOException {
        try (BackupStore.Hold hold = file().store().hold()) {
            return file().write(pages, hold);
        }
    }

    @Test
    void shouldRestoreAllPagesInCallsOfLimitedSize() throws IOException {
        List<byte[]> small = IntStream.range(0, 1001)
                .mapToObj(i -> new byte[] {(byte) i, (byte) (i >> 8)})
                .toList();
        List<byte[]> large = List.of(new byte[2 << 20], new byte[400 << 10], new byte[400 << 10]);
        ItemsPart part = write(token -> switch (token) {
            case "" -> new ExportedPage(small, "empty");
            case "empty" -> new ExportedPage(List.of(), "last");
            default -> new ExportedPage(large, "");
        });

        List<List<byte[]>> calls = new ArrayList<>();
        file().check(part);
        CallBuffer<byte[]> buffer = new CallBuffer<>(1000, calls::add);
        try (Stream<byte[]> items = file().read(part)) {
            items.forEach(item -> buffer.add(item, item.length));
        }
        buffer.flush();

        assertThat(calls).map(List::size).containsExactly(1000, 1, 1, 1, 1);
        List<byte[]> all = calls.stream().flatMap(List::stream).toList();
        assertThat(all.subList(0, 1001)).containsExactlyElementsOf(small);
        assertThat(all.subList(1001, 1004)).map(item -> item.length).containsExactly(2 << 20, 400 << 10, 400 << 10);
    }

    @Test
    void shouldLeaveNoFileIfThereIsNothingOrTheExportFails() throws IOException {
        assertThat(write(token -> new ExportedPage(List.of(), ""))).isNull();
        assertThatThrownBy(() -> write(token -> {
                    if (token.isEmpty()) {
                        return new ExportedPage(List.of(new byte[1]), "next");
                    }
                    throw new IllegalStateException("away");
                }))
                .hasMessage("away");

        assertThat(folder.resolve("backups")).isEmptyDirectory();
    }

    @Test
    void shouldFindDamage() throws IOException {
        ItemsPart part = write(token -> new ExportedPage(List.of(new byte[] {1, 2}), ""));
        Files.write(folder.resolve(NAME), new byte[] {2, 1, 3});

        assertThatThrownBy(() -> file().check(part)).hasMessageStartingWith(NAME + " is damaged");
    }
}

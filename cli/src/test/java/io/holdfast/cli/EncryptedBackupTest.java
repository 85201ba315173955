package io.holdfast.cli;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.client.HoldfastClient;
import io.holdfast.client.Producer;
import io.holdfast.client.ProducerRecord;
import io.holdfast.node.Node;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("ci")
class EncryptedBackupTest {
    private static final String SECRET = "top secret ".repeat(1000);

    private static Node node;
    private static HoldfastClient client;

    @TempDir
    Path folder;

    private Path key;

    @BeforeAll
    static void start(@TempDir Path data) throws Exception {
        node = OneNode.start(data, OneNode.newHost());
        client = HoldfastClient.connect(node.address());
        client.topics().create("t", 2, 1);
        try (Producer producer = client.newProducer()) {
            for (int p = 0; p < 2; p++) {
                ProducerRecord record = ProducerRecord.of("t", p, null, SECRET.getBytes(UTF_8));
                producer.send(record).join();
                producer.send(record.withDeliverAt(Instant.now().plus(Duration.ofDays(1))))
                        .join();
            }
        }
    }

    @AfterAll
    static void stop() throws Exception {
        client.close();
        node.close();
    }

    @BeforeEach
    void backUp(@TempDir Path keys) {
        key = keys.resolve("backup.key");
        CommandRun.output("backup", "key", "create", key.toString());
        create();
    }

    @Test
    void shouldRestoreFilesOfOldAndNewKeys() throws IOException {
        Path old = Files.copy(key, key.resolveSibling("old.key"));
        assertThat(CommandRun.of("backup", "key", "create", key.toString()).err())
                .contains("exists");
        CommandRun.output("backup", "key", "rotate", key.toString());
        create();

        CommandRun.output(
                "backup", "restore", folder.toString(), "--key-file=" + key, "--topic=t=copy", "-a", node.address());

        assertThat(StoredState.values(client, "copy")).containsExactly(SECRET, SECRET);
        assertThat(Files.getPosixFilePermissions(key)).isEqualTo(PosixFilePermissions.fromString("rw-------"));
        assertThat(verify(old)).contains("wrong key").doesNotContain("damaged");
        for (Path file : files()) {
            assertThat(Files.readString(file, ISO_8859_1))
                    .startsWith("HOLDFAST ENCRYPTED")
                    .doesNotContain("top secret");
        }
    }

    @Test
    void shouldTellMissingWrongAndNeedlessKeysApart(@TempDir Path plain) throws IOException {
        Path other = Files.writeString(key.resolveSibling("other.key"), "ab".repeat(32));
        CommandRun.output("backup", "create", plain.toString(), "-a", node.address());

        assertThat(CommandRun.of("backup", "create", folder.toString(), "-a", node.address())
                        .err())
                .contains("add --key-file");
        assertThat(verify(other)).contains("wrong key");
        assertThat(CommandRun.of("backup", "create", plain.toString(), "--key-file=" + key, "-a", node.address())
                        .err())
                .contains("not encrypted");
    }

    @Test
    void shouldCallEachChangeOfAFileDamage() throws IOException {
        List<Path> files = files();
        for (Path file : files) {
            byte[] good = Files.readAllBytes(file);
            byte[] otherKey = good.clone();
            otherKey[25] ^= 1;
            byte[] changed = good.clone();
            changed[good.length - 20] ^= 1;
            byte[] neighbour = Files.readAllBytes(files.get((files.indexOf(file) + 1) % files.size()));
            for (byte[] bad : List.of(otherKey, changed, neighbour, Arrays.copyOf(good, 75))) {
                Files.write(file, bad);
                assertThat(verify(key)).contains(file.getFileName() + " is damaged");
            }
            Files.write(file, good);
        }
    }

    @Test
    void shouldReadKeyFilesAsEditorsSaveThem() throws IOException {
        String text = Files.readString(key);
        for (Charset charset : List.of(UTF_8, UTF_16LE)) {
            Files.writeString(key, "\uFEFF" + text.replace("\n", " \r\n\r\n"), charset);
            assertThat(verify(key)).contains(" 0 problems");
        }
        assertThat(verify(Files.writeString(key, "hunter2")))
                .contains("line 1", "is not a key")
                .doesNotContain("hunter2");
        assertThat(verify(Files.writeString(key, ""))).contains("has no key");
    }

    private void create() {
        CommandRun.output("backup", "create", folder.toString(), "--key-file=" + key, "-a", node.address());
    }

    private String verify(Path keyFile) {
        CommandRun run = CommandRun.of("backup", "verify", folder.toString(), "--key-file=" + keyFile);
        return new String(run.out(), UTF_8) + run.err();
    }

    private List<Path> files() throws IOException {
        try (Stream<Path> all = Files.walk(folder)) {
            return all.filter(file -> Files.isRegularFile(file) && !file.endsWith("lock"))
                    .sorted()
                    .toList();
        }
    }
}

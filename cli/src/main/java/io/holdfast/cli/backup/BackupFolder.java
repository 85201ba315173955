package io.holdfast.cli.backup;

import io.holdfast.cli.local.IncidentalFiles;
import io.holdfast.client.TopicPartition;
import io.holdfast.node.config.ConfigException;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.SerializationFeature;
import tools.jackson.databind.json.JsonMapper;

/**
 * A folder with backups of one cluster. Records are in {@code data/TOPIC-ID/PARTITION/}, and all backups share them. A backup exists when
 * its {@code backups/ID.json} exists, which is written last.
 */
final class BackupFolder {
    private static final String FORMAT = "holdfast-backup 1";
    static final String OWNER = "holdfast-backup.json";
    private static final String BACKUPS = "backups/";

    private final BackupStore store;
    private final Map<String, List<BatchFile>> listed = new ConcurrentHashMap<>();
    /** The checksums of stored backups depend on how these defaults print text. With them, a missing number is 0, and an unknown field is refused. */
    private final ObjectMapper json = JsonMapper.builderWithJackson2Defaults()
            .enable(SerializationFeature.INDENT_OUTPUT)
            .build();

    /** Names the cluster that the backups belong to. */
    record Owner(String format, String cluster) {}

    /** The file of a backup. The checksum is that of the backup as JSON on one line. */
    record Sealed(int crc32c, Snapshot backup) {}

    private BackupFolder(BackupStore store) {
        this.store = store;
    }

    /** @throws ConfigException if there are no backups */
    static BackupFolder open(BackupStore store) throws IOException {
        BackupFolder folder = new BackupFolder(store);
        if (!store.has(OWNER)) {
            throw new ConfigException(store + " contains no backups");
        }
        folder.owner();
        return folder;
    }

    /**
     * Opens a folder for a new backup. The caller holds its lock, so that two clusters cannot both claim an empty one.
     *
     * @throws ConfigException if the folder has backups of another cluster, or other files
     */
    static BackupFolder openFor(BackupStore store, String cluster) throws IOException {
        checkUsable(store, cluster);
        BackupFolder folder = new BackupFolder(store);
        if (!store.has(OWNER)) {
            store.put(folder.json.writeValueAsBytes(new Owner(FORMAT, cluster)), OWNER);
        }
        return folder;
    }

    /** @throws ConfigException if the folder has backups of another cluster, or other files */
    static void checkUsable(BackupStore store, String cluster) throws IOException {
        if (store.has(OWNER)) {
            String owner = new BackupFolder(store).owner().cluster;
            if (!owner.equals(cluster)) {
                throw new ConfigException("name another folder: " + store + " has backups of cluster " + owner);
            }
            return;
        }
        Optional<String> other = store.anyFile();
        if (other.isPresent()) {
            throw new ConfigException(
                    "name an empty folder: " + store + " has other files in it, such as " + other.get());
        }
    }

    /** The id of the cluster that the backups belong to. */
    String cluster() throws IOException {
        return owner().cluster;
    }

    private Owner owner() throws IOException {
        Owner owner;
        try (InputStream in = store.open(OWNER)) {
            byte[] bytes = in.readAllBytes();
            if (EncryptedStore.isEncrypted(bytes)) {
                throw new ConfigException("add --key-file: the backups in " + store + " are encrypted");
            }
            owner = json.readValue(bytes, Owner.class);
        } catch (JacksonException e) {
            throw new IOException(OWNER + " is damaged: " + e.getOriginalMessage(), e);
        }
        if (!FORMAT.equals(owner.format)) {
            throw new ConfigException(store + " was written by a later version: " + owner.format);
        }
        return owner;
    }

    /** Files with the records of a partition, by offset. They are listed once, on the first call. Backups share them. */
    List<BatchFile> data(Snapshot.TopicPart topic, int partition) throws IOException {
        return data(topic.partition(partition), null);
    }

    /** @param tail null for the shared files */
    List<BatchFile> data(TopicPartition partition, Snapshot.@Nullable Tail tail) throws IOException {
        String folder = folder(partition, tail);
        List<BatchFile> files = listed.get(folder);
        if (files == null) {
            files = BatchFile.in(store, folder);
            listed.put(folder, files);
        }
        return files;
    }

    /** Creates a file for the records of a partition from this offset on. */
    BatchFile.Writer write(TopicPartition partition, Snapshot.@Nullable Tail tail, long first) throws IOException {
        return new BatchFile.Writer(store, folder(partition, tail), first);
    }

    private static String folder(TopicPartition partition, Snapshot.@Nullable Tail tail) {
        return "data/" + partition.topic() + "-" + Long.toUnsignedString(partition.topicId()) + "/"
                + partition.partition() + (tail == null ? "" : "-" + tail.id()) + "/";
    }

    /** Oldest first. */
    List<Snapshot> list() throws IOException {
        List<Snapshot> all = new ArrayList<>();
        for (String id : ids()) {
            all.add(read(id));
        }
        return all;
    }

    /** Oldest first. The id of a whole second has no digits for the milliseconds. */
    List<String> ids() throws IOException {
        return store.list(BACKUPS).stream()
                .filter(name -> name.endsWith(".json") && !IncidentalFiles.contains(name))
                .map(name -> name.substring(0, name.lastIndexOf('.')))
                .sorted(Comparator.comparing(id -> id.replace("Z", "")))
                .toList();
    }

    /** The id of the backup with this time or id. */
    String find(String timeOrId) throws IOException {
        String id = Snapshot.id(timeOrId);
        if (!ids().contains(id)) {
            throw new ConfigException(
                    "name a time that holdfast backup list shows: " + store + " has no backup of " + timeOrId);
        }
        return id;
    }

    Snapshot read(String id) throws IOException {
        String name = BACKUPS + id + ".json";
        try (InputStream in = store.open(name)) {
            JsonNode sealed = json.readTree(in.readAllBytes());
            JsonNode backup = sealed.path("backup");
            if (!backup.isObject() || crc(backup) != sealed.path("crc32c").asInt()) {
                throw new IOException(name + " is damaged: it does not match its checksum");
            }
            return json.treeToValue(backup, Snapshot.class);
        } catch (JacksonException e) {
            throw new IOException(name + " is damaged: " + e.getOriginalMessage(), e);
        }
    }

    /** Checksum of the JSON as it was written, so that it also covers fields that this version does not know. */
    private int crc(JsonNode backup) {
        return crc(json.writer().without(SerializationFeature.INDENT_OUTPUT).writeValueAsBytes(backup));
    }

    private static int crc(byte[] bytes) {
        CRC32C crc = new CRC32C();
        crc.update(bytes);
        return (int) crc.getValue();
    }

    /** Adds a backup. When this returns, the backup is complete and on disk. */
    void add(Snapshot snapshot) throws IOException {
        store.put(
                json.writeValueAsBytes(new Sealed(crc(json.valueToTree(snapshot)), snapshot)),
                BACKUPS + snapshot.id() + ".json");
    }

    ItemFile sessions(String id) {
        return new ItemFile(store, BACKUPS + id + ".sessions");
    }

    ItemFile users(String id) {
        return new ItemFile(store, BACKUPS + id + ".users");
    }

    ItemFile gaps(String id) {
        return new ItemFile(store, BACKUPS + id + ".gaps");
    }

    /** @param partition a key of {@link Snapshot#messageIds} */
    ItemFile messageIds(String id, String partition) {
        return new ItemFile(store, BACKUPS + id + "." + partition + ".ids");
    }

    ItemFile retained(String id) {
        return new ItemFile(store, BACKUPS + id + ".retained");
    }

    /** @throws IOException if the file of the sessions, the retained messages or the users is missing or damaged */
    void checkItems(Snapshot snapshot) throws IOException {
        if (snapshot.sessions() != null) {
            sessions(snapshot.id()).check(snapshot.sessions());
        }
        if (snapshot.retained() != null) {
            retained(snapshot.id()).check(snapshot.retained());
        }
        if (snapshot.users() != null) {
            users(snapshot.id()).check(snapshot.users());
        }
    }

    ScheduledFile scheduled(String id, String topic) {
        return new ScheduledFile(new ItemFile(store, BACKUPS + id + "." + topic + ".scheduled"), topic);
    }
}

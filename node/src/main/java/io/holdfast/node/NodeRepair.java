package io.holdfast.node;

import io.holdfast.node.metadata.NodeIdentity;
import io.holdfast.record.WallClock;
import io.holdfast.storage.log.DamagedLogException;
import io.holdfast.storage.log.DurableDirectory;
import io.holdfast.storage.state.StateSalvage;
import io.holdfast.storage.state.StateTables;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Repairs the data directory of a node that does not start (docs/design/log.md). It deletes nothing: damaged files move to a folder
 * {@code set-aside-TIME}. After a crash, the node still does not start, and the repair can run again. One thread.
 */
public final class NodeRepair implements Closeable {
    /** The readable part of damaged state tables, while it is examined and changed. */
    private static final String SALVAGED = "state-salvaged";
    /** The same folder when it is complete. The next step puts it in the place of the damaged tables. */
    private static final String REPAIRED = "state-repaired";

    /** What a repair does. */
    public enum Action {
        /** The directory has no damage that prevents a start. */
        NONE,
        /** The metadata are damaged, and other nodes have them. The node copies them by itself, if these nodes have a majority. */
        LEAVE_TO_THE_CLUSTER,
        /** Completes a repair that was interrupted. */
        FINISH,
        /** Writes the file that names the format. */
        RESTORE_FORMAT,
        /** A single node continues with its readable metadata. */
        RECOVER_METADATA,
        /** A single node continues with its readable state tables, and all partitions skip offsets. */
        RECOVER_ALL,
        /** Sets all data aside, so that the node copies its replicas from other nodes. */
        REJOIN,
        /** The same for a directory of which nothing can be used, and which names no other node. */
        GIVE_UP
    }

    /**
     * @param damage what was found; empty if nothing was
     * @param kept the metadata with which a single node continues; null for other actions
     */
    public record Plan(Action action, List<String> damage, NodeRecovery.@Nullable Plan kept) {}

    private final Path data;
    private final Steps steps = new Steps();
    /** The open tables, which must close before their folder moves. */
    private final Steps tables = new Steps();

    private final List<String> damage = new ArrayList<>();
    private @Nullable NodeRecovery recovery;

    private NodeRepair(Path data) {
        this.data = data;
    }

    /** @throws IOException also if the node runs, or the directory is not that of a node */
    public static NodeRepair open(Path directory) throws IOException {
        Path data = directory.toAbsolutePath();
        if (!Files.isDirectory(data) || (Files.notExists(data.resolve(DataFolders.STATE)) && !hasFormat(data))) {
            throw new IOException("name the node.data-dir of a node: " + data + " has none of its files");
        }
        NodeRepair repair = new NodeRepair(data);
        repair.steps.started("directory lock", DirectoryLock.takeFromStoppedNode(data));
        repair.steps.started("salvaged tables", () -> DurableDirectory.deleteTree(data.resolve(SALVAGED)));
        return repair;
    }

    private static boolean hasFormat(Path data) throws IOException {
        return !formatFiles(data).isEmpty();
    }

    private static List<Path> formatFiles(Path data) throws IOException {
        try (Stream<Path> files = Files.list(data)) {
            return files.filter(DataFormat::isFormatFile).toList();
        }
    }

    /**
     * Examines the directory. Call it once.
     *
     * @param rejoins whether the node shall join its cluster without its data, whatever their state
     */
    public Plan plan(boolean rejoins) throws IOException {
        Action action = rejoins ? Action.REJOIN : examine();
        boolean continues = action == Action.RECOVER_METADATA || action == Action.RECOVER_ALL;
        return new Plan(action, List.copyOf(damage), continues ? recovery().plan() : null);
    }

    private Action examine() throws IOException {
        if (Files.exists(data.resolve(REPAIRED))) {
            return Action.FINISH;
        }
        DataFormat format = DataFormat.isMissing(data) ? null : DataFormat.check(data);
        if (format == null) {
            damage.add("the file that names the format of " + data + " is missing");
        }
        boolean isSalvaged = false;
        StateTables opened;
        try (NativeFolder libraries = NativeFolder.of(data)) {
            opened = intactTables(format, libraries.path());
            if (opened == null) {
                isSalvaged = true;
                opened = salvagedTables(libraries.path());
            }
        }
        NodeIdentity identity = opened == null ? null : NodeIdentity.read(opened);
        if (opened != null && identity != null && !identity.clusterId().isEmpty()) {
            recovery = new NodeRecovery(data, opened, tables);
            return examineMetadata(isSalvaged);
        }
        if (!isSalvaged && DataFolders.haveData(data)) {
            damage.add("the state tables in " + data.resolve(DataFolders.STATE) + " are missing");
        }
        return damage.isEmpty() ? Action.NONE : Action.GIVE_UP;
    }

    /** Null if they are damaged. */
    private @Nullable StateTables intactTables(@Nullable DataFormat format, Path libraries) throws IOException {
        try {
            return verified(
                    format == null
                            ? StateTables.open(data.resolve(DataFolders.STATE), libraries)
                            : format.openTables(libraries));
        } catch (DamagedLogException e) {
            tables.stopAll();
            damage.add(String.valueOf(e.getMessage()).replaceFirst(", so this node .*", ""));
            return null;
        }
    }

    /** Null if nothing can be saved. */
    private @Nullable StateTables salvagedTables(Path libraries) throws IOException {
        DurableDirectory.deleteTree(data.resolve(SALVAGED));
        try {
            return verified(StateSalvage.open(data.resolve(DataFolders.STATE), data.resolve(SALVAGED), libraries));
        } catch (DamagedLogException e) {
            return null;
        }
    }

    private StateTables verified(StateTables opened) throws IOException {
        tables.started("state tables", opened).verify();
        return opened;
    }

    private Action examineMetadata(boolean isSalvaged) throws IOException {
        String ofMetadata = recovery().damage();
        if (ofMetadata != null) {
            damage.add(ofMetadata);
        } else if (!isSalvaged) {
            return damage.isEmpty() ? Action.NONE : Action.RESTORE_FORMAT;
        }
        if (!recovery().otherNodes().isEmpty()) {
            return isSalvaged ? Action.REJOIN : hasFormat(data) ? Action.LEAVE_TO_THE_CLUSTER : Action.RESTORE_FORMAT;
        }
        if (recovery().readable().image().nodes().isEmpty()) {
            return Action.GIVE_UP;
        }
        return isSalvaged ? Action.RECOVER_ALL : Action.RECOVER_METADATA;
    }

    private NodeRecovery recovery() {
        return Objects.requireNonNull(recovery);
    }

    /** Carries out the plan. Returns the folder with the files that it has set aside, if any. */
    public Optional<Path> carryOut(Plan plan) throws IOException {
        Path aside = data.resolve("set-aside-" + WallClock.millis());
        switch (plan.action()) {
            case RESTORE_FORMAT -> restoreFormat();
            case RECOVER_METADATA -> {
                restoreFormat();
                recovery().recover();
            }
            case RECOVER_ALL -> {
                restoreFormat();
                recovery().copyLaterSegments(aside);
                recovery().recoverWithPartitions();
                tables.stopAll();
                move(data.resolve(SALVAGED), data.resolve(REPAIRED));
                return Optional.of(replaceTables(aside));
            }
            case FINISH -> {
                return Optional.of(replaceTables(aside));
            }
            case REJOIN, GIVE_UP -> {
                tables.stopAll();
                return Optional.of(setAllAside(aside));
            }
            case NONE, LEAVE_TO_THE_CLUSTER -> {}
        }
        return Optional.empty();
    }

    private void restoreFormat() throws IOException {
        if (!hasFormat(data)) {
            int level = recovery().readable().image().clusterNodes().featureLevel();
            DataFormat.create(data, Math.max(1, level));
        }
    }

    private Path replaceTables(Path aside) throws IOException {
        setAside(List.of(DataFolders.STATE), aside);
        move(data.resolve(REPAIRED), data.resolve(DataFolders.STATE));
        return aside;
    }

    /** The state tables go first, because a node refuses the other folders without them. */
    private Path setAllAside(Path aside) throws IOException {
        List<String> names = new ArrayList<>(List.of(
                DataFolders.STATE,
                REPAIRED,
                DataFolders.SUBJECTS,
                DataFolders.RAFT,
                DataFolders.JOURNAL,
                DataFolders.PARTITIONS));
        formatFiles(data).forEach(file -> names.add(file.getFileName().toString()));
        names.add(DataFolders.OTHER_CLUSTER);
        setAside(names, aside);
        return aside;
    }

    private void setAside(List<String> names, Path aside) throws IOException {
        DurableDirectory.create(aside);
        for (String name : names) {
            if (Files.exists(data.resolve(name))) {
                move(data.resolve(name), aside.resolve(name));
            }
        }
        DurableDirectory.force(aside);
    }

    private void move(Path from, Path to) throws IOException {
        Files.move(from, to, StandardCopyOption.ATOMIC_MOVE);
        DurableDirectory.force(data);
    }

    @Override
    public void close() {
        tables.stopAll();
        steps.stopAll();
    }
}

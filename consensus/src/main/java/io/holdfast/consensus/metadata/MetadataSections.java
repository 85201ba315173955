package io.holdfast.consensus.metadata;

import io.holdfast.internal.v1.MetadataCommand;
import io.holdfast.internal.v1.MetadataImageRow;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * All sections of the metadata, each with the commands that change it.
 *
 * <p>To add a section: write a class that implements {@link MetadataSection} and a class with its commands, give both a field in
 * {@code metadata.proto} (in {@code MetadataImageRow} and {@code MetadataCommand}), and register them in {@link #ALL}.
 */
final class MetadataSections {
    static final List<Registration<?>> ALL = List.of(
            new Registration<>(ClusterNodes.class, ClusterNodes.EMPTY, ClusterNodes::of, NodeCommands::apply),
            new Registration<>(Topics.class, Topics.EMPTY, Topics::of, TopicCommands::apply),
            new Registration<>(QueueGroups.class, QueueGroups.EMPTY, QueueGroups::of, QueueGroupCommands::apply),
            new Registration<>(
                    GroupSnapshots.class, GroupSnapshots.EMPTY, GroupSnapshots::of, GroupSnapshotCommands::apply),
            new Registration<>(DrainingGroups.class, DrainingGroups.EMPTY, DrainingGroups::of, DrainCommands::apply),
            new Registration<>(RemovedRoutes.class, RemovedRoutes.EMPTY, RemovedRoutes::of, RelayDrainCommands::apply),
            new Registration<>(BackupHolds.class, BackupHolds.EMPTY, BackupHolds::of, BackupHolds::apply),
            new Registration<>(MirrorReports.class, MirrorReports.EMPTY, MirrorReports::of, MirrorCommands::apply),
            new Registration<>(Tier.class, Tier.EMPTY, Tier::of, Tier::apply),
            new Registration<>(Producers.class, Producers.EMPTY, Producers::of, ProducerCommands::apply),
            new Registration<>(Users.class, Users.EMPTY, Users::of, UserCommands::apply),
            new Registration<>(Engines.class, Engines.EMPTY, Engines::of, EngineCommands::apply),
            new Registration<>(Recoveries.class, Recoveries.EMPTY, Recoveries::of, RecoveryCommands::apply),
            new Registration<>(Namespaces.class, Namespaces.EMPTY, Namespaces::of, TopologyCommands::apply),
            new Registration<>(ClusterEvents.class, ClusterEvents.EMPTY, ClusterEvents::of, ClusterEvents::apply));

    private MetadataSections() {}

    /** @param load reads the section from its field of a snapshot */
    record Registration<S extends MetadataSection>(
            Class<S> type, S empty, Function<MetadataImageRow, S> load, Commands commands) {}

    /** The commands that change a section. They may change other sections too: when a topic is deleted, so are its queue groups. */
    @FunctionalInterface
    interface Commands {
        /** The image after a command; the same object if nothing changes. Null if the command belongs to another section. */
        @Nullable
        MetadataImage apply(MetadataImage image, MetadataCommand command, CommandContext context);
    }
}

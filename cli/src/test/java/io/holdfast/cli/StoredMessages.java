package io.holdfast.cli;

import com.google.protobuf.Message;
import io.holdfast.consensus.consumer.ConsumerGroupTable;
import io.holdfast.consensus.metadata.SchemaTopic;
import io.holdfast.consensus.metadata.StoredMetadata;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.consensus.ratis.host.RatisHost;
import io.holdfast.consensus.tier.TierTable;
import io.holdfast.consensus.transaction.coordinator.TransactionTable;
import io.holdfast.internal.v1.ComponentCommand;
import io.holdfast.internal.v1.ConsumerGroupCommand;
import io.holdfast.internal.v1.ConsumerGroupRow;
import io.holdfast.internal.v1.MetadataCommand;
import io.holdfast.internal.v1.MetadataImageRow;
import io.holdfast.internal.v1.PartitionCheckpoint;
import io.holdfast.internal.v1.PartitionCommand;
import io.holdfast.internal.v1.RegistryRecord;
import io.holdfast.internal.v1.TicksRow;
import io.holdfast.internal.v1.TierGarbage;
import io.holdfast.internal.v1.TierHead;
import io.holdfast.internal.v1.TierObject;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.internal.v1.TransactionCommand;
import io.holdfast.internal.v1.TransactionTableRow;
import io.holdfast.internal.v1.TransactionalIdRow;
import io.holdfast.record.LogRecord;
import io.holdfast.record.RecordBatch;
import io.holdfast.storage.journal.GroupLog;
import io.holdfast.storage.journal.Journal;
import io.holdfast.storage.journal.JournalSettings;
import io.holdfast.storage.state.StateTables;
import io.holdfast.storage.state.StateTables.Table;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;

/**
 * The messages that a node reads when it opens a data directory: the rows of its checkpoints, and the later commands of the metadata and of
 * the shared engine. Of the components, it decodes only those that {@link FixtureFieldsTest} needs.
 */
final class StoredMessages {
    /** In the key of a row, the group and the generation come before the component. */
    private static final int COMPONENT_AT = GroupId.METADATA.bytes(0).length;

    private final List<Message> messages = new ArrayList<>();

    private StoredMessages() {}

    static List<Message> of(Path data) throws IOException {
        StoredMessages stored = new StoredMessages();
        try (StateTables tables = StateTables.open(data.resolve("state"), data.resolve("native"));
                Journal journal =
                        Journal.open(data.resolve("journal"), JournalSettings.ofSize(1 << 20, Duration.ofDays(1)))) {
            stored.addRows(tables);
            StoredMetadata metadata = StoredMetadata.read(tables, null);
            RatisHost.metadataLog(data.resolve("raft"))
                    .forEachAfter(
                            metadata.checkpointIndex(),
                            (id, command) -> stored.messages.add(MetadataCommand.parseFrom(command)));
            TopicRow registry = metadata.image().topic(SchemaTopic.NAME);
            for (UUID uuid : journal.groups()) {
                GroupId group = new GroupId(uuid);
                byte[] checkpoint = tables.get(Table.CHECKPOINTS, group.bytes());
                stored.addCommands(
                        journal.group(uuid),
                        PartitionCheckpoint.parseFrom(checkpoint == null ? new byte[0] : checkpoint),
                        registry != null && registry.getTopicId() == group.topicId());
            }
        }
        return stored.messages;
    }

    private void addRows(StateTables tables) throws IOException {
        byte[] ticks = tables.get(Table.NODE, "ticks".getBytes(StandardCharsets.UTF_8));
        if (ticks != null) {
            messages.add(TicksRow.parseFrom(ticks));
        }
        tables.scan(Table.CHECKPOINTS, new byte[0], new byte[0], (key, value) -> {
            messages.add(
                    GroupId.of(key).isPartition()
                            ? PartitionCheckpoint.parseFrom(value)
                            : MetadataImageRow.parseFrom(value));
            return true;
        });
        tables.scan(Table.COMPONENTS, new byte[0], new byte[0], (key, value) -> {
            addRow(key[COMPONENT_AT], Arrays.copyOfRange(key, COMPONENT_AT + 1, key.length), value);
            return true;
        });
    }

    /** The keys are in docs/formats/state-tables.md. */
    private void addRow(int component, byte[] key, byte[] value) throws IOException {
        if (component == ConsumerGroupTable.TYPE.id() && key.length > 0) {
            messages.add(ConsumerGroupRow.parseFrom(value));
        } else if (component == TransactionTable.TYPE.id()) {
            if (key.length == 0) {
                messages.add(TransactionTableRow.parseFrom(value));
            } else if (key[0] != (byte) 0xFD && key[0] != (byte) 0xFF) {
                messages.add(TransactionalIdRow.parseFrom(value));
            }
        } else if (component == TierTable.TYPE.id()) {
            if (key.length == 0) {
                messages.add(TierHead.parseFrom(value));
            } else {
                messages.add(key[0] == 'o' ? TierObject.parseFrom(value) : TierGarbage.parseFrom(value));
            }
        }
    }

    private void addCommands(GroupLog log, PartitionCheckpoint checkpoint, boolean isRegistry) throws IOException {
        log.open(checkpoint.getAppliedIndex(), checkpoint.getAppliedTerm());
        for (long index = checkpoint.getAppliedIndex() + 1; index <= log.last(); index++) {
            GroupLog.LogEntry entry = log.read(index);
            if (!entry.isMembers()) {
                addCommand(PartitionCommand.parseFrom(entry.data()), isRegistry);
            }
        }
    }

    private void addCommand(PartitionCommand command, boolean isRegistry) throws IOException {
        messages.add(command);
        for (ComponentCommand part : command.getComponentsList()) {
            if (part.getComponent() == ConsumerGroupTable.TYPE.id()) {
                messages.add(ConsumerGroupCommand.parseFrom(part.getCommand()));
            } else if (part.getComponent() == TransactionTable.TYPE.id()) {
                messages.add(TransactionCommand.parseFrom(part.getCommand()));
            }
        }
        if (isRegistry && command.hasAppend()) {
            List<LogRecord> records = new ArrayList<>();
            new RecordBatch(command.getAppend().getPayload().asReadOnlyByteBuffer())
                    .forEachStored(0, (delta, record) -> records.add(record));
            for (LogRecord record : records) {
                messages.add(RegistryRecord.parseFrom(record.value()));
            }
        }
    }
}

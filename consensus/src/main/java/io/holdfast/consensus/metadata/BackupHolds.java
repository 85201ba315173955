package io.holdfast.consensus.metadata;

import io.holdfast.consensus.Refusal;
import io.holdfast.internal.v1.BackupHoldCommand;
import io.holdfast.internal.v1.BackupHoldRow;
import io.holdfast.internal.v1.MetadataCommand;
import io.holdfast.internal.v1.MetadataImageRow;
import io.holdfast.v1.ErrorReason;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * The holds of running backups. While there is one, nodes delete no records, and a deleted topic stays as a {@linkplain Topics#isDraining
 * system topic}. Only a command ends a hold, so a backup can find out whether its hold has lasted. Immutable.
 */
public record BackupHolds(List<BackupHoldRow> all) implements MetadataSection {
    static final BackupHolds EMPTY = new BackupHolds(List.of());

    /** Replicas apply this limit, so a change needs a feature level. */
    private static final int HOLDS_MAX = 64;

    static BackupHolds of(MetadataImageRow snapshot) {
        return new BackupHolds(snapshot.getBackupHoldsList());
    }

    @Override
    public void store(MetadataImageRow.Builder snapshot) {
        snapshot.addAllBackupHolds(all);
    }

    public boolean keepRecords() {
        return !all.isEmpty();
    }

    public boolean keepSchedules() {
        return all.stream().anyMatch(BackupHoldRow::getSchedules);
    }

    /** Empty if the hold has ended. */
    public OptionalLong generation(long holdId) {
        return all.stream()
                .filter(hold -> hold.getHoldId() == holdId)
                .mapToLong(BackupHoldRow::getGeneration)
                .findAny();
    }

    /** The answer to a request that would delete what a hold keeps. */
    public static Refusal refusal() {
        return Refusal.later(
                ErrorReason.ERROR_REASON_UNAVAILABLE,
                "try again in a moment: a backup is copying these records",
                Duration.ofMillis(200));
    }

    static @Nullable MetadataImage apply(MetadataImage image, MetadataCommand command, CommandContext context) {
        if (!command.hasBackupHold()) {
            return null;
        }
        BackupHoldCommand hold = command.getBackupHold();
        List<BackupHoldRow> rows = new ArrayList<>(image.holds().all);
        rows.removeIf(row -> row.getHoldId() == hold.getHoldId());
        if (!hold.getRelease()) {
            rows.add(BackupHoldRow.newBuilder()
                    .setHoldId(hold.getHoldId())
                    .setSchedules(hold.getSchedules())
                    .setGeneration(image.holds().generation(hold.getHoldId()).orElse(context.index()))
                    .setVersion(context.index())
                    .build());
        }
        if (rows.size() > HOLDS_MAX) {
            context.refuse("wait until another backup has ended: " + HOLDS_MAX + " are running");
            return image;
        }
        return DrainCommands.withoutUnusedTopics(image.with(context.index(), new BackupHolds(List.copyOf(rows))));
    }
}

package io.holdfast.consensus.offload;

import io.holdfast.consensus.partition.PartitionReplica;
import io.holdfast.consensus.tier.ObjectRows;
import io.holdfast.internal.v1.OffloadCommand;
import io.holdfast.internal.v1.TierCommand;
import io.holdfast.storage.log.LogSlice;
import io.holdfast.storage.tier.ObjectFile;
import io.holdfast.storage.tier.ObjectStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;

/**
 * Moves the oldest local records of a partition into one object. It deletes nothing: whatever fails, and whatever a late answer hides, the
 * object is either in the partition's list, or its intent becomes garbage. For a thread that may wait for the store.
 */
public final class Upload {
    private final PartitionReplica replica;
    private final ObjectStore store;
    private final Consumer<TierCommand> commit;
    private final Plan plan;

    /** What the node decides. */
    public interface Plan {
        String clusterId();

        long objectBytes();

        /** The offset before which records may move now. */
        long limit();

        List<Long> queueGroups();

        /** Called after the work on so many bytes. It may wait, so that the upload leaves the processors to others. */
        void pace(int bytes);
    }

    /** @param commit returns when the command is applied. If it throws, the command can still be applied */
    public Upload(PartitionReplica replica, ObjectStore store, Consumer<TierCommand> commit, Plan plan) {
        this.commit = commit;
        this.replica = replica;
        this.store = store;
        this.plan = plan;
    }

    /**
     * @param folder for a temporary file
     * @return the size of the object; 0 if no record has moved, because the log or its holders have changed meanwhile
     */
    public long run(Path folder) throws IOException {
        String name = ObjectNames.unique(
                plan.clusterId(), replica.group().group(), replica.log().localStart());
        commit.accept(TierCommand.newBuilder().setIntent(name).build());
        long from = replica.log().localStart(); // from here on, only a trim moves it without ending the intent
        Path file = Files.createTempFile(folder, "", "");
        try {
            ObjectFile object = ObjectFile.write(file, name, this::read, from, plan.limit(), plan.objectBytes());
            if (object.untilOffset() == from) {
                return 0;
            }
            object.upload(store, plan::pace);
            if (plan.limit() < object.untilOffset()) {
                return 0;
            }
            commit.accept(TierCommand.newBuilder()
                    .setOffload(OffloadCommand.newBuilder()
                            .setObject(ObjectRows.of(object, from))
                            .addAllQueueGroupIds(plan.queueGroups()))
                    .build());
            return replica.log().localStart() >= object.untilOffset() ? object.bytes() : 0;
        } finally {
            Files.deleteIfExists(file);
        }
    }

    private LogSlice read(long offset, long untilOffset, int bytesMax) throws IOException {
        LogSlice slice = replica.log().look(offset, untilOffset, bytesMax);
        plan.pace(slice.bytes().remaining());
        return slice;
    }
}

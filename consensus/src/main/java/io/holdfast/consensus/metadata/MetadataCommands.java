package io.holdfast.consensus.metadata;

import io.holdfast.internal.v1.MetadataCommand;
import io.holdfast.internal.v1.MetadataReply;
import io.holdfast.internal.v1.MetadataResult;
import java.io.IOException;

/**
 * Applies the commands of the metadata group: computes the next image from the current one and a command. A pure function, so all replicas
 * have the same image.
 */
public final class MetadataCommands {
    private MetadataCommands() {}

    /**
     * Applies one command.
     *
     * @param index of the command in the metadata group's Raft log
     * @param nowMs the group's clock, which never decreases
     * @param reply receives the answer
     * @return the image after the command; the same object if nothing changes
     * @throws IOException if this version does not know the command
     */
    public static MetadataImage apply(
            MetadataImage before, long index, long nowMs, MetadataCommand command, MetadataReply.Builder reply)
            throws IOException {
        reply.setResult(MetadataResult.METADATA_RESULT_DONE);
        CommandContext context = new CommandContext(index, nowMs, reply);
        for (MetadataSections.Registration<?> section : MetadataSections.ALL) {
            MetadataImage changed = section.commands().apply(before, command, context);
            if (changed != null) {
                MetadataImage after = RelayDrainCommands.keepRemovedRoutes(before, changed);
                reply.setIndex(after.version());
                return context.events().isEmpty()
                        ? after
                        : after.with(index, after.events().with(context));
            }
        }
        throw new IOException("entry " + index + " holds a command of a newer Holdfast version");
    }
}

package io.holdfast.storage.log;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.List;
import java.util.Set;

/**
 * The frames of all entries that the Raft log has after a checkpoint.
 *
 * @param required frames that must exist
 * @param kept frames whose payload the Raft log has, too
 */
public record ExpectedFrames(Collection<FrameId> required, Collection<FrameId> kept, Keeper keeper) {
    /** No frames. */
    public static final ExpectedFrames NONE = of(List.of());

    /** Returns the payloads of {@link #kept} frames. */
    public interface Keeper {
        /** Returns the payloads of the wanted frames, in the order of their Raft indexes. */
        void read(Set<FrameId> wanted, Writer to) throws IOException;
    }

    /** Takes the payload of a frame. */
    public interface Writer {
        void accept(FrameId id, ByteBuffer payload) throws IOException;
    }

    /** All these frames must exist. */
    public static ExpectedFrames of(Collection<FrameId> required) {
        return new ExpectedFrames(required, List.of(), (wanted, to) -> {});
    }
}

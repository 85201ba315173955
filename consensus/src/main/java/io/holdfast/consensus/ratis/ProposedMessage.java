package io.holdfast.consensus.ratis;

import io.holdfast.consensus.raft.NewEntry;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.jspecify.annotations.Nullable;

/**
 * An entry on its way into Ratis. The command goes into the Raft log, and the payload only to the state machine. It records
 * whether Ratis has appended the entry, which determines whether a failed write can still take effect.
 */
public final class ProposedMessage implements Message {
    /**
     * Takes the place of a payload that is part of the command. A follower of version 0.3 whose log is in Ratis' files needs it to store that
     * payload. Shorter than any payload.
     */
    static final ByteString IN_COMMAND = ByteString.copyFrom(new byte[1]);

    private final ByteString command;
    private final ByteString payload;
    private final int shownBytesMax;
    private volatile boolean appended;

    /** @param shownBytesMax the largest payload that Ratis accepts */
    public ProposedMessage(NewEntry entry, int shownBytesMax) {
        this.shownBytesMax = shownBytesMax;
        command = RaftBytes.of(entry.command());
        payload = entry.payload() == null
                ? ByteString.EMPTY
                : entry.payload().hasRemaining() ? RaftBytes.of(entry.payload()) : IN_COMMAND;
    }

    @Override
    public ByteString getContent() {
        return command;
    }

    boolean hasPayload() {
        return !payload.isEmpty();
    }

    /** The entry with all of its payload, of which a leader's Ratis may have seen only a {@linkplain #shownPayload part}. */
    public static LogEntryProto whole(LogEntryProto entry, @Nullable TransactionContext context) {
        if (context == null
                || !(context.getStateMachineContext() instanceof ProposedMessage proposed)
                || proposed.payload.size() <= proposed.shownBytesMax) {
            return entry;
        }
        LogEntryProto.Builder whole = entry.toBuilder();
        whole.getStateMachineLogEntryBuilder().getStateMachineEntryBuilder().setStateMachineData(proposed.payload);
        return whole.build();
    }

    /** The payload that travels beside the command of an entry; empty if there is none. */
    public static ByteString payloadBeside(LogEntryProto entry) {
        ByteString data = entry.getStateMachineLogEntry().getStateMachineEntry().getStateMachineData();
        return data.equals(IN_COMMAND) ? ByteString.EMPTY : data;
    }

    /**
     * The part of the payload that the leader's Ratis sees. Ratis refuses an entry that is larger than the write buffer of its own log,
     * although no payload passes through that buffer. Followers get the whole payload, because the state machine reads it for them.
     */
    ByteString shownPayload() {
        return payload.size() <= shownBytesMax ? payload : payload.substring(0, shownBytesMax);
    }

    void markAppended() {
        appended = true;
    }

    /** Whether any node may have written the entry. */
    public boolean isAppended() {
        return appended;
    }
}

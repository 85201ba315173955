package io.holdfast.consensus.engine;

import io.holdfast.consensus.engine.member.Entry;
import io.holdfast.consensus.engine.member.Members;
import io.holdfast.consensus.engine.member.Message;
import io.holdfast.consensus.raft.GroupId;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/**
 * Messages of members as bytes. All have the same fields; some are unused. All numbers are big-endian.
 *
 * <pre>
 * message: group (16)  kind (1)  flags (1)  term (8)  three numbers (24)  number of entries (4)  entries
 * entry:   term (8)  is a change of members (1)  length (4)  data
 * </pre>
 */
final class MessageFormat {
    private static final int VOTE_REQUEST = 0;
    private static final int VOTE = 1;
    private static final int APPEND = 2;
    private static final int APPENDED = 3;
    private static final int MISMATCH = 4;
    private static final int CHECKPOINT_OFFER = 5;
    private static final int TAKE_OVER = 6;
    private static final int CONFIRM = 7;
    private static final int CONFIRMED = 8;
    private static final int READ_REQUEST = 9;
    private static final int READ_INDEX = 10;
    private static final int NEWER_TERM = 11;
    private static final int LEADING = 12;
    private static final int ABSENT = 13;

    private MessageFormat() {}

    /** A message and the group that it belongs to. */
    record Addressed(GroupId group, Message message) {}

    static void write(GroupId group, Message message, OutgoingFrame frame) {
        ByteBuf to = frame.fields();
        to.writeLong(group.uuid().getMostSignificantBits());
        to.writeLong(group.uuid().getLeastSignificantBits());
        switch (message) {
            case Message.Append m ->
                write(APPEND, m.isProbe(), false, m.term(), m.previousIndex(), m.previousTerm(), m.commit(), to);
            case Message.Appended m ->
                write(APPENDED, m.awaitsCommits(), false, m.term(), m.matched(), m.flushed(), m.commit(), to);
            case Message.VoteRequest m ->
                write(VOTE_REQUEST, m.isTrial(), m.isTransfer(), m.term(), m.lastIndex(), m.lastTerm(), 0, to);
            case Message.Vote m -> write(VOTE, m.isTrial(), m.isGranted(), m.term(), 0, 0, 0, to);
            case Message.Mismatch m -> write(MISMATCH, false, false, m.term(), m.previousIndex(), m.hint(), 0, to);
            case Message.CheckpointOffer m -> write(CHECKPOINT_OFFER, false, false, m.term(), m.index(), 0, 0, to);
            case Message.Confirm m -> write(CONFIRM, false, false, m.term(), m.round(), 0, 0, to);
            case Message.Confirmed m -> write(CONFIRMED, false, false, m.term(), m.round(), 0, 0, to);
            case Message.ReadRequest m -> write(READ_REQUEST, false, false, m.term(), m.ticket(), 0, 0, to);
            case Message.ReadIndex m -> write(READ_INDEX, false, false, m.term(), m.ticket(), m.index(), 0, to);
            case Message.TakeOver m -> write(TAKE_OVER, false, false, m.term(), 0, 0, 0, to);
            case Message.NewerTerm m -> write(NEWER_TERM, false, false, m.term(), 0, 0, 0, to);
            case Message.Absent m -> write(ABSENT, false, false, m.term(), 0, 0, 0, to);
            case Message.Leading m -> write(LEADING, false, false, m.term(), m.commit(), 0, 0, to);
        }
        if (message instanceof Message.Append append) {
            to.writeInt(append.entries().size());
            append.entries().forEach(entry -> write(group, entry, frame));
        } else {
            to.writeInt(0);
        }
    }

    private static void write(
            int kind, boolean flag1, boolean flag2, long term, long number1, long number2, long number3, ByteBuf to) {
        to.writeByte(kind).writeByte((flag1 ? 1 : 0) + (flag2 ? 2 : 0)).writeLong(term);
        to.writeLong(number1).writeLong(number2).writeLong(number3);
    }

    private static void write(GroupId group, Entry entry, OutgoingFrame frame) {
        Members members = entry.members();
        ByteBuf to = frame.fields().writeLong(entry.term()).writeBoolean(members != null);
        if (members == null) {
            to.writeInt(entry.command().remaining());
            frame.addCommand(group, entry);
        } else {
            ByteBuffer data = MembersFormat.encode(members);
            to.writeInt(data.remaining()).writeBytes(data.duplicate());
        }
    }

    /**
     * Reads the next message. Each entry gets a copy of its data, because entries live longer than frames.
     *
     * @throws IOException if there is something else
     */
    static Addressed read(ByteBuf from) throws IOException {
        try {
            GroupId group = new GroupId(new UUID(from.readLong(), from.readLong()));
            int kind = from.readByte();
            int flags = from.readByte();
            boolean flag1 = (flags & 1) != 0;
            boolean flag2 = (flags & 2) != 0;
            long term = from.readLong();
            long number1 = from.readLong();
            long number2 = from.readLong();
            long number3 = from.readLong();
            List<Entry> entries = entries(from, number1 + 1);
            return new Addressed(
                    group,
                    switch (kind) {
                        case VOTE_REQUEST -> new Message.VoteRequest(term, flag1, flag2, number1, number2);
                        case VOTE -> new Message.Vote(term, flag1, flag2);
                        case APPEND -> new Message.Append(term, number1, number2, number3, flag1, entries);
                        case APPENDED -> new Message.Appended(term, number1, number2, number3, flag1);
                        case MISMATCH -> new Message.Mismatch(term, number1, number2);
                        case CHECKPOINT_OFFER -> new Message.CheckpointOffer(term, number1);
                        case TAKE_OVER -> new Message.TakeOver(term);
                        case CONFIRM -> new Message.Confirm(term, number1);
                        case CONFIRMED -> new Message.Confirmed(term, number1);
                        case READ_REQUEST -> new Message.ReadRequest(term, number1);
                        case READ_INDEX -> new Message.ReadIndex(term, number1, number2);
                        case NEWER_TERM -> new Message.NewerTerm(term);
                        case ABSENT -> new Message.Absent(term);
                        case LEADING -> new Message.Leading(term, number1);
                        default -> throw new IOException("unknown kind of message: " + kind);
                    });
        } catch (BufferUnderflowException | IllegalArgumentException | IndexOutOfBoundsException e) {
            throw new IOException("a message is incomplete", e);
        }
    }

    private static List<Entry> entries(ByteBuf from, long firstIndex) throws IOException {
        int count = from.readInt();
        if (count < 0 || count > from.readableBytes()) {
            throw new IOException("a message has " + count + " entries in " + from.readableBytes() + " bytes");
        }
        List<Entry> entries = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            long term = from.readLong();
            boolean isMembers = from.readByte() != 0;
            int length = from.readInt();
            ByteBuffer data = ByteBuffer.wrap(ByteBufUtil.getBytes(from.readSlice(length)));
            entries.add(
                    isMembers
                            ? Entry.ofMembers(firstIndex + i, term, MembersFormat.decode(data))
                            : new Entry(firstIndex + i, term, null, data));
        }
        return entries;
    }
}

package io.holdfast.node.subject.live;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.UnsafeByteOperations;
import io.holdfast.node.subject.live.ForwardedMessage.Kind;
import io.holdfast.node.subject.live.LiveMessage.Origin;
import io.holdfast.record.LogRecord;
import io.holdfast.record.RecordHeader;
import io.holdfast.subject.Subject;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The bytes of {@code LinkBatch.messages}: one message after the other. Numbers are varints. A text is its length and its UTF-8. Bytes are
 * their length plus 1 and their content; 0 means absent.
 *
 * <pre>
 * flags      bits 0-1: kind, bits 2-3: origin, then one bit for each optional part
 * subject    text; optional: without it, that of the message before
 * reply to   text; optional
 * home       text; optional
 * groups     count and texts, then count and ids of the tried nodes; optional
 * request    8 bytes, then copies; optional
 * place      id of the topic, partition, offset; optional
 * record     timestamp, key bytes, value bytes, count of headers, each a text and bytes
 * </pre>
 */
final class ForwardCodec {
    private static final int SUBJECT = 1 << 4;
    private static final int REPLY_TO = 1 << 5;
    private static final int HOME = 1 << 6;
    private static final int GROUPS = 1 << 7;
    private static final int REQUEST = 1 << 8;
    private static final int PLACE = 1 << 9;

    private static final Kind[] KINDS = Kind.values();
    private static final Origin[] ORIGINS = Origin.values();

    private ForwardCodec() {}

    /** @param bytes the sum of {@link ForwardedMessage#bytes} */
    static ByteString encode(List<ForwardedMessage> forwards, long bytes) {
        try {
            // The estimate counts characters, and leaves little room for the name of a home.
            for (long size = bytes; ; size *= 2) {
                byte[] buffer = new byte[Math.toIntExact(size)];
                CodedOutputStream out = CodedOutputStream.newInstance(buffer);
                if (writeAll(forwards, out)) {
                    return UnsafeByteOperations.unsafeWrap(buffer, 0, out.getTotalBytesWritten());
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns false if the buffer is too small. */
    private static boolean writeAll(List<ForwardedMessage> forwards, CodedOutputStream out) throws IOException {
        try {
            Subject before = null;
            for (ForwardedMessage forward : forwards) {
                write(forward, before, out);
                before = forward.message().subject();
            }
            return true;
        } catch (CodedOutputStream.OutOfSpaceException e) {
            return false;
        }
    }

    private static void write(ForwardedMessage forward, @Nullable Subject before, CodedOutputStream out)
            throws IOException {
        LiveMessage message = forward.message();
        boolean hasSubject = !message.subject().equals(before);
        Subject replyTo = message.replyTo();
        String home = message.home();
        RecordLocation place = message.place();
        out.writeUInt32NoTag(forward.kind().ordinal()
                | (message.origin().ordinal() << 2)
                | (hasSubject ? SUBJECT : 0)
                | (replyTo != null ? REPLY_TO : 0)
                | (home != null ? HOME : 0)
                | (forward.groups().isEmpty() ? 0 : GROUPS)
                | (forward.request() != 0 ? REQUEST : 0)
                | (place != null ? PLACE : 0));
        if (hasSubject) {
            out.writeStringNoTag(message.subject().toString());
        }
        if (replyTo != null) {
            out.writeStringNoTag(replyTo.toString());
        }
        if (home != null) {
            out.writeStringNoTag(home);
        }
        if (!forward.groups().isEmpty()) {
            out.writeUInt32NoTag(forward.groups().size());
            for (String group : forward.groups()) {
                out.writeStringNoTag(group);
            }
            out.writeUInt32NoTag(forward.tried().size());
            for (int node : forward.tried()) {
                out.writeUInt32NoTag(node);
            }
        }
        if (forward.request() != 0) {
            out.writeFixed64NoTag(forward.request());
            out.writeUInt32NoTag(forward.copies());
        }
        if (place != null) {
            out.writeUInt64NoTag(place.topicId());
            out.writeUInt32NoTag(place.partition());
            out.writeUInt64NoTag(place.offset());
        }
        write(message.record(), out);
    }

    private static void write(LogRecord record, CodedOutputStream out) throws IOException {
        out.writeInt64NoTag(record.timestampMs());
        write(record.key(), out);
        write(record.value(), out);
        out.writeUInt32NoTag(record.headers().size());
        for (RecordHeader header : record.headers()) {
            out.writeStringNoTag(header.name());
            write(header.value(), out);
        }
    }

    private static void write(byte @Nullable [] bytes, CodedOutputStream out) throws IOException {
        out.writeUInt32NoTag(bytes == null ? 0 : bytes.length + 1);
        if (bytes != null) {
            out.writeRawBytes(bytes);
        }
    }

    /** @throws IllegalArgumentException if the bytes have another format */
    static List<ForwardedMessage> decode(ByteString bytes) {
        List<ForwardedMessage> forwards = new ArrayList<>();
        CodedInputStream in = bytes.newCodedInput();
        try {
            Subject before = null;
            while (!in.isAtEnd()) {
                ForwardedMessage forward = read(before, in);
                forwards.add(forward);
                before = forward.message().subject();
            }
        } catch (IOException e) {
            throw new IllegalArgumentException("a message is incomplete", e);
        }
        return forwards;
    }

    private static ForwardedMessage read(@Nullable Subject before, CodedInputStream in) throws IOException {
        int flags = in.readUInt32();
        int kind = flags & 3;
        int origin = (flags >> 2) & 3;
        Subject subject = (flags & SUBJECT) != 0 ? Subject.parse(in.readString()) : before;
        if (subject == null || kind >= KINDS.length || origin >= ORIGINS.length || flags >= PLACE << 1) {
            throw new IllegalArgumentException("a message has the invalid flags " + flags);
        }
        Subject replyTo = (flags & REPLY_TO) != 0 ? Subject.parse(in.readString()) : null;
        String home = (flags & HOME) != 0 ? in.readString() : null;
        List<String> groups = List.of();
        List<Integer> tried = List.of();
        if ((flags & GROUPS) != 0) {
            groups = new ArrayList<>();
            for (int left = in.readUInt32(); left > 0; left--) {
                groups.add(in.readString());
            }
            tried = new ArrayList<>();
            for (int left = in.readUInt32(); left > 0; left--) {
                tried.add(in.readUInt32());
            }
        }
        long request = (flags & REQUEST) != 0 ? in.readFixed64() : 0;
        int copies = (flags & REQUEST) != 0 ? in.readUInt32() : 0;
        RecordLocation place =
                (flags & PLACE) != 0 ? new RecordLocation(in.readUInt64(), in.readUInt32(), in.readUInt64()) : null;
        LiveMessage message = new LiveMessage(subject, replyTo, readRecord(in), home, ORIGINS[origin], place);
        return new ForwardedMessage(KINDS[kind], message, groups, tried, request, copies);
    }

    private static LogRecord readRecord(CodedInputStream in) throws IOException {
        long timestampMs = in.readInt64();
        byte[] key = readBytes(in);
        byte[] value = readBytes(in);
        int count = in.readUInt32();
        if (count == 0) {
            return new LogRecord(timestampMs, key, value, List.of());
        }
        List<RecordHeader> headers = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            headers.add(new RecordHeader(in.readString(), readBytes(in)));
        }
        return new LogRecord(timestampMs, key, value, headers);
    }

    private static byte @Nullable [] readBytes(CodedInputStream in) throws IOException {
        int length = in.readUInt32();
        return length == 0 ? null : in.readRawBytes(length - 1);
    }
}

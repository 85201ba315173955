package io.holdfast.protocols.nats;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.holdfast.node.gateway.Logins;
import io.holdfast.protocols.nats.jetstream.JetStream;
import io.holdfast.subject.InvalidSubjectException;
import io.holdfast.subject.Subject;
import io.netty.buffer.ByteBuf;
import org.jspecify.annotations.Nullable;

/**
 * Reads the commands of one NATS client. It keeps nothing of a command that is not whole. One thread at a time.
 *
 * <pre>
 * CONNECT json                 SUB filter [group] sid       PING
 * PUB subject [reply] size     UNSUB sid [maximum]          PONG
 * HPUB subject [reply] headerSize size
 * </pre>
 *
 * Each line ends with CR LF, or LF. PUB and HPUB continue with {@code size} bytes and CR LF.
 */
final class NatsParser {
    static final int LINE_BYTES_MAX = 4_096;
    /** A token of an identity provider can be longer than other lines. */
    static final int CONNECT_BYTES_MAX = Logins.BYTES_MAX;

    static final int SID_BYTES_MAX = 64;

    private static final int RECENT_SUBJECTS = 8;
    private static final int CRLF = '\r' << 8 | '\n';
    private static final byte[] PUB = "PUB".getBytes(US_ASCII);
    private static final byte[] HPUB = "HPUB".getBytes(US_ASCII);
    private static final byte[] SUB = "SUB".getBytes(US_ASCII);
    private static final byte[] UNSUB = "UNSUB".getBytes(US_ASCII);
    private static final byte[] PING = "PING".getBytes(US_ASCII);
    private static final byte[] PONG = "PONG".getBytes(US_ASCII);
    private static final byte[] CONNECT = "CONNECT".getBytes(US_ASCII);
    private static final byte[] OK = "+OK".getBytes(US_ASCII);
    private static final byte[] INFO = "INFO".getBytes(US_ASCII);

    private final Commands commands;
    private final int payloadBytesMax;
    private final ControlLine line = new ControlLine();
    private final @Nullable Recent[] recent = new Recent[RECENT_SUBJECTS];

    /** Gets the commands. */
    interface Commands {
        void connect(byte[] json);

        /** @param headers null if the message has none */
        void publish(Subject subject, @Nullable Subject replyTo, byte @Nullable [] headers, byte[] payload);

        /** A message has been skipped, because its subject or that for the reply is invalid. */
        void publishInvalid(String subject, String reason);

        /** A message to JetStream itself. Its subject can have wildcards. */
        void askJetStream(String subject, @Nullable Subject replyTo, byte[] payload);

        /** @param sid one character for each byte */
        void subscribe(byte[] filter, byte @Nullable [] group, String sid);

        /** @param messagesMax of the whole life of the subscription; 0 or less to end it at once */
        void unsubscribe(String sid, long messagesMax);

        void ping();

        void pong();
    }

    private record Recent(byte[] utf8, Subject subject) {}

    /** @param payloadBytesMax of a message with its headers */
    NatsParser(Commands commands, int payloadBytesMax) {
        this.commands = commands;
        this.payloadBytesMax = payloadBytesMax;
    }

    /**
     * Reads the first command, if it is whole.
     *
     * @return the size of a message that is not whole, with its line; otherwise 0
     * @throws NatsProtocolError if the bytes are not a command
     */
    int read(ByteBuf in) {
        int start = in.readerIndex();
        int searched = Math.min(in.readableBytes(), CONNECT_BYTES_MAX);
        int end = in.indexOf(start, start + searched, (byte) '\n');
        int lineBytes = end < 0 ? searched : end - start;
        if (lineBytes >= LINE_BYTES_MAX) {
            line.load(in, CONNECT.length);
            if (lineBytes >= CONNECT_BYTES_MAX || !line.beginsWith(CONNECT)) {
                throw new NatsProtocolError(NatsErrors.CONTROL_LINE);
            }
        }
        if (end < 0) {
            return 0;
        }
        line.load(in, lineBytes);
        if (line.is(PUB)) {
            return readMessage(in, lineBytes + 1, 1);
        }
        if (line.is(HPUB)) {
            return readMessage(in, lineBytes + 1, 2);
        }
        in.skipBytes(lineBytes + 1);
        handleLine();
        return 0;
    }

    /** @param sizes how many numbers end the line */
    private int readMessage(ByteBuf in, int lineBytes, int sizes) {
        int words = line.words();
        int subjects = words - 1 - sizes;
        require(subjects == 1 || subjects == 2);
        long size = line.number(words - 1);
        long headerBytes = sizes == 2 ? line.number(words - 2) : 0;
        require(headerBytes >= 0 && headerBytes <= size);
        if (size > payloadBytesMax) {
            throw new NatsProtocolError(NatsErrors.PAYLOAD);
        }
        int whole = lineBytes + (int) size + 2;
        if (in.readableBytes() < whole) {
            return whole;
        }
        int body = in.readerIndex() + lineBytes;
        if (in.getShort(body + (int) size) != CRLF) {
            throw new NatsProtocolError(NatsErrors.UNKNOWN_OPERATION);
        }
        byte[] headers = headerBytes == 0 ? null : copy(in, body, (int) headerBytes);
        byte[] payload = copy(in, body + (int) headerBytes, (int) (size - headerBytes));
        in.skipBytes(whole);
        publish(subjects == 2, headers, payload);
        return 0;
    }

    private static byte[] copy(ByteBuf from, int position, int count) {
        byte[] bytes = new byte[count];
        from.getBytes(position, bytes);
        return bytes;
    }

    private void publish(boolean hasReply, byte @Nullable [] headers, byte[] payload) {
        Subject subject;
        Subject replyTo;
        try {
            replyTo = hasReply ? Subject.parse(line.word(2)) : null;
            String reserved = line.firstByte(1) == '$' ? new String(line.word(1), UTF_8) : "";
            if (JetStream.serves(reserved)) {
                commands.askJetStream(reserved, replyTo, payload);
                return;
            }
            subject = subject();
        } catch (InvalidSubjectException e) {
            commands.publishInvalid(new String(line.word(1), UTF_8), String.valueOf(e.getMessage()));
            return;
        }
        commands.publish(subject, replyTo, headers, payload);
    }

    /** Most clients publish to a few subjects again and again. */
    private Subject subject() {
        int slot = line.hash(1) & (RECENT_SUBJECTS - 1);
        Recent known = recent[slot];
        if (known == null || !line.equals(1, known.utf8)) {
            byte[] utf8 = line.word(1);
            known = new Recent(utf8, Subject.parse(utf8));
            recent[slot] = known;
        }
        return known.subject;
    }

    private void handleLine() {
        int words = line.words();
        if (line.is(SUB)) {
            require(words == 3 || words == 4);
            commands.subscribe(line.word(1), words == 4 ? line.word(2) : null, sid(words - 1));
        } else if (line.is(UNSUB)) {
            require(words == 2 || words == 3);
            commands.unsubscribe(sid(1), words == 3 ? line.number(2) : 0);
        } else if (line.beginsWith(PING)) {
            commands.ping();
        } else if (line.beginsWith(PONG)) {
            commands.pong();
        } else if (line.beginsWith(CONNECT)) {
            commands.connect(line.from(CONNECT.length));
        } else if (!line.beginsWith(OK) && !line.beginsWith(INFO)) { // nats-server ignores these two
            throw new NatsProtocolError(NatsErrors.UNKNOWN_OPERATION);
        }
    }

    private String sid(int word) {
        String sid = line.latin1(word);
        require(sid.length() <= SID_BYTES_MAX);
        return sid;
    }

    private static void require(boolean isWellFormed) {
        if (!isWellFormed) {
            throw new NatsProtocolError(NatsErrors.PARSER);
        }
    }
}

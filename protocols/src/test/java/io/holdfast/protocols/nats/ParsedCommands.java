package io.holdfast.protocols.nats;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.consensus.Refusal;
import io.holdfast.protocols.nats.headers.HeaderSupport;
import io.holdfast.protocols.nats.headers.NatsHeaders;
import io.holdfast.record.RecordHeader;
import io.holdfast.subject.Subject;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntSupplier;

/** What the parser makes of some bytes, as a line of text for each command. An error is the last line. */
final class ParsedCommands implements NatsParser.Commands {
    static final int PAYLOAD_BYTES_MAX = 500;

    private final List<String> lines = new ArrayList<>();

    static List<String> of(byte[] input) {
        return of(input, () -> input.length);
    }

    /** @param pieces the sizes in which the bytes arrive */
    static List<String> of(byte[] input, IntSupplier pieces) {
        ParsedCommands commands = new ParsedCommands();
        NatsParser parser = new NatsParser(commands, PAYLOAD_BYTES_MAX);
        ByteBuf arrived = Unpooled.wrappedBuffer(input);
        try {
            for (int end = 0; end < input.length; ) {
                end = Math.min(input.length, end + pieces.getAsInt());
                readAll(parser, arrived.writerIndex(end));
            }
        } catch (NatsProtocolError e) {
            commands.lines.add("error " + e.text);
        }
        return commands.lines;
    }

    private static void readAll(NatsParser parser, ByteBuf arrived) {
        for (int before = -1; arrived.isReadable() && before != arrived.readerIndex(); ) {
            before = arrived.readerIndex();
            int size = parser.read(arrived);
            if (size != 0) {
                assertThat(arrived.readerIndex()).isEqualTo(before);
                assertThat(size).isGreaterThan(arrived.readableBytes());
            }
        }
    }

    private static String text(byte[] bytes) {
        return bytes == null ? "null" : new String(bytes, ISO_8859_1);
    }

    @Override
    public void connect(byte[] json) {
        lines.add("connect " + ClientOptions.parse(json).authorization());
    }

    @Override
    public void publish(Subject subject, Subject replyTo, byte[] headers, byte[] payload) {
        lines.add("publish " + subject + " " + replyTo + " " + text(headers) + " " + text(payload));
        if (headers != null) {
            try {
                checkBlock(NatsHeaders.parse(headers));
            } catch (Refusal e) {
                lines.add("malformed headers");
            }
        }
    }

    /** Every client can read the block that is written for these headers. */
    static void checkBlock(List<RecordHeader> headers) {
        byte[] block = NatsHeaders.write(headers, HeaderSupport.ASCII);
        if (block != null) {
            assertThat(text(block))
                    .matches("NATS/1\\.0( [0-9]{3}( [ -~]+)?)?\r\n([!-9;-~]+:[\\p{ASCII}&&[^\r\n]]*\r\n)*+\r\n");
        }
    }

    @Override
    public void publishInvalid(String subject, String reason) {
        lines.add("invalid " + subject);
    }

    @Override
    public void subscribe(byte[] filter, byte[] group, String sid) {
        lines.add("subscribe " + text(filter) + " " + text(group) + " " + sid);
    }

    @Override
    public void unsubscribe(String sid, long messagesMax) {
        lines.add("unsubscribe " + sid + " " + messagesMax);
    }

    @Override
    public void ping() {
        lines.add("ping");
    }

    @Override
    public void pong() {
        lines.add("pong");
    }

    @Override
    public void askJetStream(String subject, Subject replyTo, byte[] payload) {
        publishInvalid(subject, "for JetStream");
    }
}

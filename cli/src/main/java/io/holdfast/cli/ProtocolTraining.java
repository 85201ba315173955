package io.holdfast.cli;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.google.common.io.ByteArrayDataOutput;
import com.google.common.io.ByteStreams;
import io.holdfast.record.Compression;
import io.holdfast.record.LogRecord;
import io.holdfast.record.RecordBatchBuilder;
import java.io.EOFException;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;

/**
 * Sends one message through a node with each of Kafka, AMQP and MQTT, so that its class archive has the classes of these protocols. It writes
 * the requests itself, because Holdfast ships no clients for them. The topic {@link #TOPIC} must exist, with three partitions.
 */
final class ProtocolTraining {
    static final String TOPIC = "trained";

    private static final int PARTITIONS = 3;
    private static final String VALUE = "training";
    private static final int PATIENCE_MS = 60_000;

    private ProtocolTraining() {}

    /** The arguments are the host, and the ports of Kafka, AMQP and MQTT. */
    public static void main(String... args) throws IOException {
        try (Socket socket = new Socket(args[0], Integer.parseInt(args[1]))) {
            kafka(socket);
        }
        try (Socket socket = new Socket(args[0], Integer.parseInt(args[2]))) {
            amqp(socket);
        }
        try (Socket socket = new Socket(args[0], Integer.parseInt(args[3]))) {
            mqtt(socket);
        }
    }

    /** Tries all partitions, because the node refuses those that it does not lead. */
    private static void kafka(Socket socket) throws IOException {
        RecordBatchBuilder builder = new RecordBatchBuilder(Compression.NONE);
        builder.add(new LogRecord(-1, null, bytes(VALUE), List.of()));
        ByteBuffer built = builder.build();
        byte[] batch = new byte[built.remaining()];
        built.get(batch);
        askKafka(socket, 18, 0); // ApiVersions
        askKafka(socket, 3, 1, 1, text(TOPIC)); // Metadata
        askKafka(socket, 22, 0, hex("ffff"), PATIENCE_MS); // InitProducerId
        for (int partition = 0; partition < PARTITIONS; partition++) {
            byte[] place = bytes(1, text(TOPIC), 1, partition);
            askKafka(socket, 0, 3, hex("ffff ffff"), PATIENCE_MS, place, sized(batch)); // Produce
            askKafka(socket, 1, 4, -1, 0, 1, 1024, hex("00"), place, 0, 0, 1024); // Fetch
        }
    }

    private static void askKafka(Socket socket, int api, int version, Object... body) throws IOException {
        byte[] correlationId = bytes("mine");
        ask(socket, sized(api << 16 | version, correlationId, text(TOPIC), bytes(body)), correlationId);
    }

    private static void amqp(Socket socket) throws IOException {
        ask(socket, bytes("AMQP", hex("0000 0901")), hex("000a 000a"));
        byte[] startOk = method(0, "000a 000b", 0, shortText("PLAIN"), sized("\0guest\0guest"), shortText("en_US"));
        ask(socket, startOk, hex("000a 001e"));
        byte[] tuneOk = method(0, "000a 001f", hex("0001"), 8192, hex("0000"));
        byte[] open = method(0, "000a 0028", shortText("/"), hex("00 00"));
        ask(socket, bytes(tuneOk, open), hex("000a 0029"));
        byte[] queue = shortText("trained-queue");
        byte[] openChannel = method(1, "0014 000a", hex("00"));
        byte[] selectConfirms = method(1, "0055 000a", hex("00"));
        byte[] declareDurable = method(1, "0032 000a", hex("0000"), queue, hex("02"), 0);
        byte[] consume = method(1, "003c 0014", hex("0000"), queue, hex("00 00"), 0);
        ask(socket, bytes(openChannel, selectConfirms, declareDurable, consume), hex("003c 0015"));
        byte[] publish = method(1, "003c 0028", hex("0000 00"), queue, hex("00"));
        byte[] header = frame(2, 1, hex("003c 0000"), 0, VALUE.length(), hex("1000 02"));
        ask(socket, bytes(publish, header, frame(3, 1, VALUE)), bytes(VALUE));
        byte[] ack = method(1, "003c 0050", 0, 1, hex("00"));
        byte[] close = method(0, "000a 0032", hex("00c8 00"), 0);
        ask(socket, bytes(ack, close), hex("000a 0033"));
    }

    private static byte[] method(int channel, String classAndMethod, Object... fields) {
        return frame(1, channel, hex(classAndMethod), bytes(fields));
    }

    private static byte[] frame(int type, int channel, Object... payload) {
        return bytes(new byte[] {(byte) type, 0, (byte) channel}, sized(payload), hex("ce"));
    }

    private static void mqtt(Socket socket) throws IOException {
        byte[] connect = bytes(hex("10"), shortText(text("MQTT"), hex("04 00 0000"), text("trainer")));
        ask(socket, connect, hex("2002 0000"));
        byte[] subscribe = bytes(hex("82"), shortText(hex("0001"), text("devices/+"), hex("01")));
        ask(socket, subscribe, hex("9003 0001 01"));
        byte[] publishRetained = bytes(hex("33"), shortText(text("devices/1"), hex("0002"), VALUE));
        ask(socket, publishRetained, bytes(VALUE));
    }

    /** Sends the request, and reads up to the expected bytes. */
    private static void ask(Socket socket, byte[] request, byte[] expected) throws IOException {
        socket.setSoTimeout(PATIENCE_MS);
        socket.getOutputStream().write(request);
        String end = new String(expected, ISO_8859_1);
        StringBuilder answer = new StringBuilder();
        while (answer.indexOf(end) < 0) {
            int next = socket.getInputStream().read();
            if (next < 0) {
                throw new EOFException("the node has closed " + socket + " after: " + answer);
            }
            answer.append((char) next);
        }
    }

    /** With a length of one byte. */
    private static byte[] shortText(Object... parts) {
        return bytes(new byte[] {(byte) bytes(parts).length}, bytes(parts));
    }

    /** With a length of two bytes. */
    private static byte[] text(String text) {
        return bytes(hex("00"), shortText(text));
    }

    /** With a length of four bytes. */
    private static byte[] sized(Object... parts) {
        return bytes(bytes(parts).length, bytes(parts));
    }

    private static byte[] hex(String digits) {
        return HexFormat.of().parseHex(digits.replace(" ", ""));
    }

    /** Joins arrays, strings, and integers of four bytes. */
    private static byte[] bytes(Object... parts) {
        ByteArrayDataOutput out = ByteStreams.newDataOutput();
        for (Object part : parts) {
            if (part instanceof Integer number) {
                out.writeInt(number);
            } else {
                out.write(part instanceof String text ? text.getBytes(ISO_8859_1) : (byte[]) part);
            }
        }
        return out.toByteArray();
    }
}

package io.holdfast.protocols.rabbitmq.amqp;

import com.google.common.primitives.Bytes;
import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Method;
import com.rabbitmq.client.impl.AMQImpl;
import com.rabbitmq.client.impl.Frame;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Frames as RabbitMQ's Java client writes and reads them. */
final class ClientFrames {
    private ClientFrames() {}

    static byte[] method(int channel, Method method) {
        try {
            return bytes(((com.rabbitmq.client.impl.Method) method).toFrame(channel));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static byte[] header(int channel, AMQP.BasicProperties properties, long bodyBytes) {
        try {
            return bytes(properties.toFrame(channel, bodyBytes));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static byte[] frame(int type, int channel, byte[] payload) {
        try {
            return bytes(new Frame(type, channel, ByteBuffer.wrap(payload)));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The frames of a publish, whose body is cut into pieces of this size. */
    static List<byte[]> publish(
            int channel, AMQP.Basic.Publish publish, AMQP.BasicProperties properties, byte[] body, int pieceBytes) {
        List<byte[]> frames =
                new ArrayList<>(List.of(method(channel, publish), header(channel, properties, body.length)));
        for (int from = 0; from < body.length; from += pieceBytes) {
            frames.add(frame(
                    AmqpFrames.BODY,
                    channel,
                    Arrays.copyOfRange(body, from, Math.min(body.length, from + pieceBytes))));
        }
        return frames;
    }

    static byte[] join(List<byte[]> frames) {
        return Bytes.concat(frames.toArray(byte[][]::new));
    }

    private static byte[] bytes(Frame frame) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        frame.writeTo(new DataOutputStream(bytes));
        return bytes.toByteArray();
    }

    static List<Frame> split(byte[] bytes) {
        try {
            DataInputStream in = new DataInputStream(new ByteArrayInputStream(bytes));
            List<Frame> frames = new ArrayList<>();
            while (in.available() > 0) {
                frames.add(Frame.readFrom(in, () -> Integer.MAX_VALUE));
            }
            return frames;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static Method methodOf(Frame frame) {
        try {
            return AMQImpl.readMethodFrom(frame.getInputStream());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}

package io.holdfast.text;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.Reader;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;

/** Converts a stream from UTF-16 to UTF-8 while it is read. For one thread. */
final class Utf16Input extends InputStream {
    private static final int BUFFER_CHARS = 8192;

    private final Reader in;
    private final String name;
    private final char[] chars = new char[BUFFER_CHARS + 1];
    private ByteBuffer converted = ByteBuffer.allocate(0);

    Utf16Input(InputStream in, Charset order, String name) {
        this.in = new InputStreamReader(in, order.newDecoder());
        this.name = name;
    }

    @Override
    public int read() throws IOException {
        return fill() ? Byte.toUnsignedInt(converted.get()) : -1;
    }

    @Override
    public int read(byte[] into, int offset, int length) throws IOException {
        if (length == 0) {
            return 0;
        }
        if (!fill()) {
            return -1;
        }
        int count = Math.min(length, converted.remaining());
        converted.get(into, offset, count);
        return count;
    }

    private boolean fill() throws IOException {
        if (converted.hasRemaining()) {
            return true;
        }
        try {
            int count = in.read(chars, 0, BUFFER_CHARS);
            if (count < 0) {
                return false;
            }
            if (Character.isHighSurrogate(chars[count - 1])) {
                chars[count++] = (char) in.read();
            }
            converted = UTF_8.encode(CharBuffer.wrap(chars, 0, count));
            return true;
        } catch (CharacterCodingException e) {
            throw new IOException("save " + name + " as UTF-8: it starts as UTF-16, but is not valid UTF-16", e);
        }
    }

    @Override
    public void close() throws IOException {
        in.close();
    }
}

package io.holdfast.node.tier;

import java.io.IOException;
import java.io.InputStream;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import software.amazon.awssdk.core.ResponseInputStream;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.services.s3.model.GetObjectResponse;

/** The bytes of a range of an object. They end early only if the store says that the object does. For one thread. */
final class RangeAnswer extends InputStream {
    private static final Pattern CONTENT_RANGE = Pattern.compile("bytes (\\d{1,18})-\\d+/(?:(\\d{1,18})|\\*)");

    private final ResponseInputStream<GetObjectResponse> answer;
    private final String object;
    private long left;

    /** @throws IOException if the answer has other bytes than those that were asked for */
    RangeAnswer(ResponseInputStream<GetObjectResponse> answer, String object, long position, long bytes)
            throws IOException {
        this.answer = answer;
        this.object = object;
        String sent = Objects.requireNonNullElse(answer.response().contentRange(), "no Content-Range");
        Matcher range = CONTENT_RANGE.matcher(sent);
        if (!range.matches() || Long.parseLong(range.group(1)) != position) {
            answer.abort();
            throw new IOException(object + ": the answer to a read from byte " + position + " has " + sent
                    + ": the store, and each proxy before it, must obey the header Range");
        }
        left = range.group(2) == null ? bytes : Math.min(bytes, Long.parseLong(range.group(2)) - position);
    }

    @Override
    public int read() throws IOException {
        byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
    }

    @Override
    public int read(byte[] into, int at, int length) throws IOException {
        if (left <= 0) {
            return length == 0 ? 0 : -1;
        }
        try {
            int read = answer.read(into, at, (int) Math.min(length, left));
            if (read < 0) {
                throw new IOException("the answer of the store has ended during a download");
            }
            left -= read;
            return read;
        } catch (IOException | SdkException e) {
            throw new IOException(object + ": " + e.getMessage(), e);
        }
    }

    @Override
    public void close() throws IOException {
        if (left > 0) {
            answer.abort(); // a close would download the rest
        } else {
            answer.close();
        }
    }
}

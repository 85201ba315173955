package io.holdfast.protocols.nats.headers;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.base.Utf8;
import io.holdfast.consensus.Refusal;
import io.holdfast.record.HeaderNames;
import io.holdfast.record.RecordHeader;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Translates between the headers of a record and NATS's block of headers. Names keep their case, order and repetitions. Bytes that would
 * break the block, or a client that reads it, are written as {@code %XX}.
 *
 * <pre>
 * NATS/1.0[ status[ description]] CR LF
 * name: value CR LF
 * CR LF
 * </pre>
 */
public final class NatsHeaders {
    public static final int BLOCK_BYTES_MAX = 64 << 10;
    /** The header of a record that keeps the rest of the first line. */
    public static final String STATUS = "holdfast-nats-status";

    private static final String MESSAGE_ID = "Nats-Msg-Id";
    private static final String VERSION = "NATS/1.0";
    private static final String CRLF = "\r\n";
    private static final Pattern STATUS_TEXT = Pattern.compile("[0-9]{3}( [!-~][ -~]*)?");
    private static final HexFormat HEX = HexFormat.of().withUpperCase();
    private static final IntPredicate FITS_NAME = c -> c > ' ' && c <= '~' && c != ':';
    private static final IntPredicate FITS_LINE = c -> c != '\r' && c != '\n';
    private static final IntPredicate FITS_ASCII = c -> c >= 0 && c < 0x80 && FITS_LINE.test(c);

    private NatsHeaders() {}

    /** Headers with the block that they come from. Subscribers on the same node get that block, and it need not be written again. */
    private static final class Received extends AbstractList<RecordHeader> {
        private final List<RecordHeader> headers;
        private final byte[] block;

        Received(List<RecordHeader> headers, byte[] block) {
            this.headers = headers;
            this.block = block;
        }

        @Override
        public RecordHeader get(int index) {
            return headers.get(index);
        }

        @Override
        public int size() {
            return headers.size();
        }
    }

    /** @throws Refusal if the block is malformed or too large. Some clients drop their connection when they get a malformed one */
    public static List<RecordHeader> parse(byte[] block) {
        if (block.length > BLOCK_BYTES_MAX) {
            throw Refusal.invalid("send at most " + BLOCK_BYTES_MAX + " bytes of headers, not " + block.length);
        }
        String text = new String(block, ISO_8859_1);
        if (!text.startsWith(VERSION) || !text.endsWith(CRLF + CRLF)) {
            throw Refusal.invalid("begin the headers with " + VERSION + ", and end them with an empty line");
        }
        List<RecordHeader> headers = new ArrayList<>();
        int end = text.indexOf(CRLF);
        boolean fitsAll = end == VERSION.length() || addStatus(text.substring(VERSION.length(), end), headers);
        for (int start = end + CRLF.length(); start < block.length - CRLF.length(); start = end + CRLF.length()) {
            end = text.indexOf(CRLF, start);
            fitsAll &= addHeader(text.substring(start, end), headers);
        }
        return fitsAll ? new Received(headers, block) : headers;
    }

    /** Returns whether every client can read the line as it is. */
    private static boolean addStatus(String afterVersion, List<RecordHeader> headers) {
        String status = afterVersion.trim();
        if (!status.isEmpty()) {
            if (!STATUS_TEXT.matcher(status).matches()) {
                throw Refusal.invalid("write the status as three digits, and its description in ASCII");
            }
            headers.add(new RecordHeader(STATUS, status.getBytes(ISO_8859_1)));
        }
        return !status.isEmpty() && afterVersion.equals(" " + status);
    }

    /** Returns whether every client can read the line as it is. */
    private static boolean addHeader(String line, List<RecordHeader> headers) {
        int colon = line.indexOf(':');
        if (colon <= 0) {
            throw Refusal.invalid("write each header as a name, a colon and a value");
        }
        int start = colon + 1;
        while (start < line.length() && (line.charAt(start) == ' ' || line.charAt(start) == '\t')) {
            start++;
        }
        byte[] nameBytes = line.substring(0, colon).getBytes(ISO_8859_1);
        byte[] value = line.substring(start).getBytes(ISO_8859_1);
        String name = new String(nameBytes, UTF_8);
        headers.add(new RecordHeader(name.equals(MESSAGE_ID) ? HeaderNames.MESSAGE_ID : name, value));
        return fits(nameBytes, FITS_NAME) && fits(value, FITS_ASCII);
    }

    private static boolean fits(byte[] bytes, IntPredicate fits) {
        for (byte one : bytes) {
            if (!fits.test(one)) {
                return false;
            }
        }
        return true;
    }

    /** Null if the message goes without a block. */
    public static byte @Nullable [] write(List<RecordHeader> headers, HeaderSupport support) {
        if (support == HeaderSupport.NONE) {
            return null;
        }
        if (headers instanceof Received received) {
            return received.block;
        }
        if (headers.isEmpty()) {
            return null;
        }
        StringBuilder block = new StringBuilder(VERSION);
        String status = statusOf(headers.get(0));
        if (status != null) {
            block.append(' ').append(status);
        }
        block.append(CRLF);
        for (RecordHeader header : headers.subList(status == null ? 0 : 1, headers.size())) {
            if (!header.name().isEmpty()) {
                append(header, support, block);
            }
        }
        return block.append(CRLF).toString().getBytes(ISO_8859_1);
    }

    /** Whether no client gets a block for them. */
    public static boolean isAbsent(List<RecordHeader> headers) {
        return !(headers instanceof Received) && headers.isEmpty();
    }

    private static @Nullable String statusOf(RecordHeader header) {
        byte[] value = header.value();
        if (value == null || !header.name().equals(STATUS)) {
            return null;
        }
        String status = new String(value, ISO_8859_1);
        return STATUS_TEXT.matcher(status).matches() ? status : null;
    }

    private static void append(RecordHeader header, HeaderSupport support, StringBuilder block) {
        String name = header.name().equals(HeaderNames.MESSAGE_ID) ? MESSAGE_ID : header.name();
        escape(name.getBytes(UTF_8), FITS_NAME, block);
        block.append(": ");
        byte[] value = header.value();
        if (value != null) {
            escape(value, support == HeaderSupport.UTF_8 && Utf8.isWellFormed(value) ? FITS_LINE : FITS_ASCII, block);
        }
        block.append(CRLF);
    }

    private static void escape(byte[] bytes, IntPredicate fits, StringBuilder block) {
        for (byte one : bytes) {
            if (fits.test(one)) {
                block.append((char) (one & 0xFF));
            } else {
                HEX.toHexDigits(block.append('%'), one);
            }
        }
    }
}

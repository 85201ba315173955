package io.holdfast.cli.input;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import com.google.common.base.CharMatcher;
import com.google.common.base.Utf8;
import com.google.common.primitives.Bytes;
import io.holdfast.cli.input.InputLines.Line;
import io.holdfast.client.ProducerRecord;
import io.holdfast.text.TextEncoding;
import java.io.IOException;
import java.io.InputStream;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Lines in a {@link LineForm}. Values are exact bytes, so the traces of an editor in them only cause a warning. A list of keys to delete
 * is text, and so are values that a schema encodes.
 */
public final class RawInput implements RecordInput {
    /** A byte order mark, or two ASCII characters. */
    private static final Pattern UTF_16 =
            Pattern.compile("\\xff\\xfe|\\xfe\\xff|([\\t\\r -~]\\x00){2}|(\\x00[\\t\\r -~]){2}");

    private static final int UTF_16_PATTERN_BYTES = 4;

    private final InputLines lines;
    private final String name;
    private final LineForm form;
    private final boolean isText;
    private final InputDestination to;
    private final Consumer<String> warnings;
    private final Set<String> warned = new HashSet<>();

    /** @param name of the input, for messages */
    public RawInput(InputStream in, String name, LineForm form, InputDestination to, Consumer<String> warnings)
            throws IOException {
        isText = form.delete() || to.encoders().encodesValues();
        // Separators are not part of the record.
        lines = new InputLines(
                isText ? TextEncoding.asUtf8(in, name) : in,
                () -> (long) to.recordBytesMax().getAsInt() + InputDestination.SMALL_BYTES);
        this.name = name;
        this.form = form;
        this.to = to;
        this.warnings = warnings;
    }

    @Override
    public @Nullable Entry next() throws IOException {
        Line line = lines.next();
        if (line == null) {
            return null;
        }
        if (line.number() == 1 && line.bytes() != null && !isText) {
            checkStart(line.bytes());
        }
        return Entry.of(line.number(), line.size(), () -> records(line));
    }

    private void checkStart(byte[] first) throws IOException {
        boolean hasSeparators = form.keySeparator() != null || form.idSeparator() != null;
        if (UTF_16.matcher(new String(first, 0, Math.min(first.length, UTF_16_PATTERN_BYTES), ISO_8859_1))
                .lookingAt()) {
            if (hasSeparators) {
                throw new IOException("save " + name + " as UTF-8: it is in UTF-16, and separators are in UTF-8");
            }
            warn(1, "it looks like UTF-16, and is sent byte for byte; to send text, save the input as UTF-8");
        } else if (!hasSeparators && InputLines.markBytes(first) > 0) {
            warn(1, "it starts with a byte order mark (BOM), which is sent as part of the value");
        }
        int carriageReturn = Bytes.indexOf(first, (byte) '\r');
        if (carriageReturn >= 0 && Utf8.isWellFormed(first)) {
            warn(1, "it has a carriage return, which is sent as part of the value; only a line feed ends a line");
        }
    }

    private List<ProducerRecord> records(Line line) {
        byte[] bytes = line.bytes();
        if (bytes == null) {
            throw new IllegalArgumentException(to.tooLarge("the line has " + line.size() + " bytes"));
        }
        if ((isText || form.needsParts()) && InputLines.isBlank(InputLines.text(bytes)) && !form.hasSeparator(bytes)) {
            return List.of();
        }
        if (!form.delete()) {
            return List.of(form.record(to, isText ? InputLines.text(bytes) : bytes));
        }
        ProducerRecord tombstone = form.record(to, InputLines.text(bytes));
        checkKey(line.number(), requireNonNull(tombstone.key()));
        return List.of(tombstone);
    }

    /** Nothing else shows that a tombstone has missed its key. */
    private void checkKey(long line, byte[] key) {
        String text = new String(key, UTF_8);
        if (!Utf8.isWellFormed(key)) {
            warn(line, "the key is not UTF-8, and is sent byte for byte; if it is text, save the input as UTF-8");
        } else if (text.indexOf('\r') >= 0) {
            throw new IllegalArgumentException("the key has a carriage return: end each line with a line feed");
        } else if (CharMatcher.javaIsoControl().matchesAnyOf(text)) {
            warn(line, "the key has a control character, which is sent as part of it");
        } else if (!CharMatcher.whitespace().trimFrom(text).equals(text)) {
            warn(line, "the key starts or ends with a space, which is sent as part of it");
        }
    }

    /** Once for each cause. */
    private void warn(long line, String cause) {
        if (warned.add(cause)) {
            warnings.accept("line " + line + ": " + cause);
        }
    }
}

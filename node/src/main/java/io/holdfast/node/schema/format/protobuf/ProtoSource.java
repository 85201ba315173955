package io.holdfast.node.schema.format.protobuf;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import com.google.protobuf.TextFormat;
import com.squareup.wire.schema.Location;
import com.squareup.wire.schema.internal.parser.ProtoFileElement;
import com.squareup.wire.schema.internal.parser.ProtoParser;
import io.holdfast.node.schema.format.SchemaException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Passes the text of a .proto file to Wire's parser. That parser has no limit on its recursion, and needs quadratic
 * time for comments and for top-level types. It also reads an escaped byte as a character, so it gets one character
 * for each byte of UTF-8: every string in its result stands for bytes.
 */
final class ProtoSource {
    static final int TOP_LEVEL_TYPES_MAX = 5_000;

    private static final Pattern UNICODE_ESCAPES =
            Pattern.compile("(\\\\u\\p{XDigit}{4})++|\\\\U00(0\\p{XDigit}|10)\\p{XDigit}{4}");

    private final String text;
    private final StringBuilder out = new StringBuilder();
    private int position;
    private int depth;
    private int types;
    private int wordLength;

    private ProtoSource(String text) {
        this.text = charPerByte(text);
    }

    static ProtoFileElement parse(String text) {
        String prepared = new ProtoSource(text).prepare();
        try {
            return ProtoParser.Companion.parse(Location.get("schema"), prepared);
        } catch (StackOverflowError e) {
            // Wire converts a default value to a string, whatever its shape.
            throw new SchemaException("an option has too many levels of nesting", e);
        } catch (RuntimeException e) {
            throw new SchemaException("invalid Protobuf schema: " + e.getMessage(), e);
        }
    }

    static ByteString bytes(String parsed) {
        return ByteString.copyFrom(parsed, ISO_8859_1);
    }

    static String string(String parsed) {
        return bytes(parsed).toStringUtf8();
    }

    private static String charPerByte(String text) {
        return new String(text.getBytes(UTF_8), ISO_8859_1);
    }

    private String prepare() {
        while (position < text.length()) {
            char next = text.charAt(position);
            if (text.startsWith("//", position)) {
                int end = text.indexOf('\n', position);
                blankUntil(end < 0 ? text.length() : end);
            } else if (text.startsWith("/*", position)) {
                int end = text.indexOf("*/", position + 2);
                if (end < 0) {
                    throw new SchemaException("invalid Protobuf schema: a comment has no end");
                }
                blankUntil(end + 2);
            } else if (next == '"' || next == '\'') {
                copyString(next);
            } else if (isPlusOfExponent()) {
                position++;
            } else {
                count(next);
                copy();
            }
        }
        return out.append('\n').toString();
    }

    /** Keeps lines and columns for the messages of errors. */
    private void blankUntil(int end) {
        while (position < end) {
            out.append(text.charAt(position++) == '\n' ? '\n' : ' ');
        }
    }

    private void copyString(char quote) {
        Matcher unicode = UNICODE_ESCAPES.matcher(text);
        copy();
        while (position < text.length() && text.charAt(position) != quote) {
            if (text.charAt(position) != '\\') {
                copy();
            } else if (unicode.region(position, text.length()).lookingAt()) {
                StringBuilder characters = new StringBuilder();
                for (String digits : unicode.group().substring(2).split("\\\\u", -1)) {
                    characters.appendCodePoint(Integer.parseInt(digits, 16));
                }
                out.append(TextFormat.escapeBytes(ByteString.copyFromUtf8(characters.toString())));
                position = unicode.end();
            } else {
                copy();
                copy();
            }
        }
        copy();
    }

    /** Wire reads 1e9, but not 1e+9. */
    private boolean isPlusOfExponent() {
        return text.regionMatches(true, position - 1, "e+", 0, 2)
                && position >= 2
                && "0123456789.".indexOf(text.charAt(position - 2)) >= 0;
    }

    private void count(char next) {
        wordLength = Character.isLetterOrDigit(next) ? wordLength + 1 : 0;
        ProtoRules.checkLength(wordLength);
        if ("{[<".indexOf(next) >= 0) {
            ProtoRules.checkDepth(++depth);
        } else if ("}]>".indexOf(next) >= 0 && --depth == 0 && ++types > TOP_LEVEL_TYPES_MAX) {
            throw new SchemaException("the schema has more than " + TOP_LEVEL_TYPES_MAX + " top-level types");
        }
    }

    private void copy() {
        if (position < text.length()) {
            out.append(text.charAt(position++));
        }
    }
}

package io.holdfast.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.holdfast.cli.schema.DecodeOption;
import io.holdfast.cli.schema.RecordDecoder;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.ReceivedMessage;
import io.holdfast.text.Printable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Prints messages in the form that its option chooses. */
final class MessagePrinter {
    enum Form {
        text,
        raw,
        json
    }

    @Option(
            names = {"-o", "--output"},
            description = "text: one line for each message, with control characters escaped. raw: each value, byte for"
                    + " byte, and a newline. json: one object per line; bytes that are not UTF-8 are in base64."
                    + " Default: text in a terminal, else raw.")
    Form form = Output.isTerminal() ? Form.text : Form.raw;

    @Mixin
    DecodeOption decode = new DecodeOption();

    private final RecordPrinter out = new RecordPrinter(RecordPrinter.Form.raw);

    RecordDecoder decoder(HoldfastClient client) {
        return decode.decoder(client, form == Form.raw);
    }

    /** Prints a message, now or with {@link #flush}. */
    void print(ReceivedMessage message, RecordDecoder decoder) {
        out.line(bytes(message, message.subject() + " ", decoder));
    }

    /** The subject of a reply is a random name, so the text leaves it out. */
    void printReply(ReceivedMessage reply, RecordDecoder decoder) {
        out.line(bytes(reply, "", decoder));
        out.flush();
    }

    void flush() {
        out.flush();
    }

    private byte @Nullable [] bytes(ReceivedMessage message, String label, RecordDecoder decoder) {
        return switch (form) {
            case text -> {
                byte[] value = decoder.readable(message.value(), message.headers());
                yield Printable.of(value == null ? label : label + new String(value, UTF_8))
                        .getBytes(UTF_8);
            }
            case raw -> decoder.readable(message.value(), message.headers());
            case json -> RecordPrinter.json(decoder.json(message));
        };
    }
}

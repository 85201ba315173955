package io.holdfast.cli;

import io.holdfast.cli.input.CsvInput;
import io.holdfast.cli.input.CsvOptions;
import io.holdfast.cli.input.InputDestination;
import io.holdfast.cli.input.JsonInput;
import io.holdfast.cli.input.LineForm;
import io.holdfast.cli.input.RawInput;
import io.holdfast.cli.input.RecordInput;
import java.io.IOException;
import java.io.InputStream;
import java.time.ZoneId;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** How lines of input become records. */
final class InputOptions {
    enum Input {
        raw,
        json,
        csv
    }

    @Option(
            names = {"-i", "--input"},
            defaultValue = "raw",
            description = {
                "raw: each line is a value, byte for byte, without its line feed. A carriage return is part of the"
                        + " value.",
                "json: each line is a record as the HTTP API takes it, such as {\"key\": \"a\", \"value\": {\"n\": 1}},"
                        + " or as consume -o json prints it. Its topic, partition and offset are ignored.",
                "csv: each row becomes a JSON object of strings. The first row names the columns.",
                "Default: ${DEFAULT-VALUE}."
            })
    Input input = Input.raw;

    @Mixin
    CsvOptions csv = new CsvOptions();

    @Option(
            names = {"-k", "--key"},
            paramLabel = "KEY",
            description = "Key of every record. All records then go to one partition, in order.")
    @Nullable
    String key;

    @Option(
            names = "--key-separator",
            converter = Arguments.Separator.class,
            paramLabel = "TEXT",
            description =
                    "Text that separates the key from the value in each line. A line without it fails, unless --key is given.")
    @Nullable
    String separator;

    @Option(
            names = "--delete",
            description = "Each line of text is a key, sent without a value. In a compacted topic this deletes the"
                    + " earlier records of the key.")
    boolean delete;

    @Option(
            names = "--id-separator",
            converter = Arguments.Separator.class,
            paramLabel = "TEXT",
            description = "Text that separates the message id from the rest of each line. The topic needs a"
                    + " --dedup-window, unless you use --prepare.")
    @Nullable
    String idSeparator;

    /** @throws ParameterException if options contradict each other */
    void check(CommandLine command) {
        if (input == Input.json && (delete || key != null || separator != null || idSeparator != null)) {
            throw new ParameterException(
                    command, "--input json cannot be combined with --key, --key-separator, --id-separator or --delete");
        }
        if (input == Input.csv && (delete || separator != null || idSeparator != null)) {
            throw new ParameterException(
                    command,
                    "--input csv cannot be combined with --key-separator, --id-separator or --delete: see --key-column");
        }
        if (input != Input.csv && csv.isUsed()) {
            throw new ParameterException(
                    command, "--decimal-mark, --key-column, --columns and --csv-separator need --input csv");
        }
        if (key != null && csv.hasKeyColumn()) {
            throw new ParameterException(command, "give --key or --key-column, not both");
        }
        if (delete && (key != null || separator != null)) {
            throw new ParameterException(
                    command, "with --delete each line is a key: leave out --key and --key-separator");
        }
    }

    /** Whether an option says how to take lines apart. */
    boolean splitsLines() {
        return input != Input.raw || delete || separator != null || idSeparator != null;
    }

    /** @param source the name of the input, for messages */
    RecordInput records(InputStream in, String source, InputDestination to, Consumer<String> warnings)
            throws IOException {
        RecordInput records = switch (input) {
            case raw -> new RawInput(in, source, new LineForm(key, separator, idSeparator, delete), to, warnings);
            case json -> new JsonInput(in, source, to, ZoneId.systemDefault(), warnings);
            case csv -> new CsvInput(in, source, csv, key, to, warnings);
        };
        return to.encoders().encode(records);
    }
}

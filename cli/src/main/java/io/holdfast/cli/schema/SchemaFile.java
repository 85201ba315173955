package io.holdfast.cli.schema;

import io.holdfast.client.SchemaAdmin;
import io.holdfast.client.SchemaDefinition;
import io.holdfast.client.SchemaFormat;
import io.holdfast.client.SchemaReference;
import io.holdfast.text.TextFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The arguments that give a subject and a schema for it. */
final class SchemaFile {
    /** Enough for the largest schema in UTF-16. The node checks the size of the text. */
    private static final int MEBIBYTES_MAX = 2;

    private static final Map<String, SchemaFormat> EXTENSIONS =
            Map.of("avsc", SchemaFormat.AVRO, "proto", SchemaFormat.PROTOBUF, "json", SchemaFormat.JSON);
    private static final Pattern AVRO_RECORD = Pattern.compile("\"type\"\\s*:\\s*\"record\"");
    private static final Pattern REFERENCE = Pattern.compile("([^=]+)=(.+?)(?:@([1-9]\\d{0,8}))?");

    @Parameters(
            index = "0",
            paramLabel = "SUBJECT",
            description = "Such as orders-value, for the values of the topic orders.")
    String subject = "";

    @Parameters(index = "1", paramLabel = "FILE", description = "The schema, or - for standard input.")
    String file = "";

    @Option(
            names = "--format",
            paramLabel = "FORMAT",
            description = "${COMPLETION-CANDIDATES}. Default: by the ending of the file: .avsc, .proto or .json.")
    @Nullable
    SchemaFormat format;

    @Option(
            names = "--reference",
            paramLabel = "NAME=SUBJECT[@VERSION]",
            description = "A registered schema that this one uses as a type, an import or a $ref with this name;"
                    + " may be repeated. Default version: the latest.")
    List<String> references = new ArrayList<>();

    SchemaDefinition read() throws IOException {
        String extension = file.substring(file.lastIndexOf('.') + 1).toLowerCase(Locale.ROOT);
        SchemaFormat chosen = format == null ? EXTENSIONS.get(extension) : format;
        if (chosen == null) {
            throw new IllegalArgumentException("give --format: '" + file + "' does not end in .avsc, .proto or .json");
        }
        List<SchemaReference> used =
                references.stream().map(SchemaFile::reference).toList();
        String text = file.equals("-")
                ? TextFile.read(System.in, "the input", MEBIBYTES_MAX)
                : TextFile.read(Path.of(file), MEBIBYTES_MAX);
        if (format == null
                && chosen == SchemaFormat.JSON
                && AVRO_RECORD.matcher(text).find()) {
            throw new IllegalArgumentException(
                    "give --format: '" + file + "' looks like Avro, but .json means JSON Schema");
        }
        return new SchemaDefinition(chosen, text, used);
    }

    private static SchemaReference reference(String text) {
        Matcher parts = REFERENCE.matcher(text);
        if (!parts.matches()) {
            throw new IllegalArgumentException(
                    "write --reference as NAME=SUBJECT or NAME=SUBJECT@VERSION, not as '" + text + "'");
        }
        String version = parts.group(3);
        return new SchemaReference(
                parts.group(1), parts.group(2), version == null ? SchemaAdmin.LATEST : Integer.parseInt(version));
    }
}

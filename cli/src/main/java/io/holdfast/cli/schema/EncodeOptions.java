package io.holdfast.cli.schema;

import io.holdfast.cli.Arguments;
import io.holdfast.cli.input.InputEncoder;
import io.holdfast.cli.input.InputEncoders;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.SchemaAdmin;
import io.holdfast.client.SchemaFormat;
import io.holdfast.node.schema.format.FieldKind;
import io.holdfast.node.schema.format.SchemaException;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The schemas with which a command encodes its input. */
public final class EncodeOptions {
    @Option(
            names = "--schema",
            paramLabel = "SUBJECT",
            description = "Each value is JSON. Encode it with the schema of this subject, such as orders-value.")
    @Nullable
    String valueSubject;

    @Option(
            names = "--schema-version",
            paramLabel = "VERSION",
            converter = Arguments.FromOne.class,
            description = "The version of --schema. Default: the latest.")
    @Nullable
    Integer valueVersion;

    @Option(
            names = "--schema-message",
            paramLabel = "NAME",
            description = "The Protobuf message of --schema. Default: the first.")
    String valueMessage = "";

    @Option(
            names = "--key-schema",
            paramLabel = "SUBJECT",
            description = "Each key is JSON. Encode it with the schema of this subject, such as orders-key.")
    @Nullable
    String keySubject;

    @Option(
            names = "--key-schema-version",
            paramLabel = "VERSION",
            converter = Arguments.FromOne.class,
            description = "The version of --key-schema. Default: the latest.")
    @Nullable
    Integer keyVersion;

    @Option(
            names = "--key-schema-message",
            paramLabel = "NAME",
            description = "The Protobuf message of --key-schema. Default: the first.")
    String keyMessage = "";

    /** Reads the schemas from the registry. */
    public InputEncoders encoders(HoldfastClient client) {
        return new InputEncoders(
                encoder(client, "--key-schema", keySubject, keyVersion, keyMessage),
                encoder(client, "--schema", valueSubject, valueVersion, valueMessage));
    }

    private static @Nullable InputEncoder encoder(
            HoldfastClient client, String option, @Nullable String subject, @Nullable Integer version, String message) {
        if (subject == null) {
            if (version != null || !message.isEmpty()) {
                throw new IllegalArgumentException(option + "-version and " + option + "-message need " + option);
            }
            return null;
        }
        LocalSchema schema =
                LocalSchema.of(client.schemas().get(subject, version == null ? SchemaAdmin.LATEST : version));
        if (!message.isEmpty() && schema.version().definition().format() != SchemaFormat.PROTOBUF) {
            throw new IllegalArgumentException("leave out " + option + "-message: " + subject + " is not in Protobuf");
        }
        return new Encoder(schema, message);
    }

    private record Encoder(LocalSchema schema, String message) implements InputEncoder {
        @Override
        public byte[] encode(String json) {
            return schema.encode(json, message);
        }

        @Override
        public String field(String column) {
            List<String> alike = ask(() -> schema.parsed().fieldNames(message)).stream()
                    .filter(column::equalsIgnoreCase)
                    .distinct()
                    .toList();
            return alike.size() == 1 ? alike.get(0) : column;
        }

        @Override
        public Set<FieldKind> kinds(@Nullable String field) {
            return ask(() -> schema.parsed().kinds(field, message));
        }

        private static <T> T ask(Supplier<T> question) {
            try {
                return question.get();
            } catch (SchemaException e) {
                throw new IllegalArgumentException(e.getMessage(), e);
            }
        }
    }
}

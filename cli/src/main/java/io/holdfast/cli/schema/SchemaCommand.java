package io.holdfast.cli.schema;

import io.holdfast.cli.Arguments;
import io.holdfast.cli.CommandGroup;
import io.holdfast.cli.ConnectOptions;
import io.holdfast.cli.Output;
import io.holdfast.cli.Table;
import io.holdfast.cli.exchange.Listing;
import io.holdfast.client.ErrorReason;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.HoldfastException;
import io.holdfast.client.ResolvedSchema;
import io.holdfast.client.SchemaAdmin;
import io.holdfast.client.SchemaDefinition;
import io.holdfast.client.SchemaIncompatibility;
import io.holdfast.client.SchemaReference;
import io.holdfast.client.SchemaVersion;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** {@code holdfast schema}. */
@Command(
        name = "schema",
        addMethodSubcommands = false,
        subcommands = {SchemaConfigCommand.class, SchemaImportCommand.class},
        description = {
            "Registers and shows the schemas of records, in Avro, Protobuf or JSON Schema.",
            "A subject here is a list of versions. Those of the topic T are T-key and T-value."
        })
public final class SchemaCommand extends CommandGroup {
    enum Form {
        text,
        json
    }

    @Command(
            description = "Adds a version to a subject, unless the subject has this schema. Prints its version and id.")
    int register(@Mixin ConnectOptions connect, @Mixin SchemaFile file, @Mixin Listing listing) throws IOException {
        SchemaDefinition definition = file.read();
        try (HoldfastClient client = connect.connect()) {
            print(List.of(client.schemas().register(file.subject, definition)), listing);
        }
        return 0;
    }

    @Command(
            description =
                    "Checks whether a schema can be the next version of a subject. If not, prints the reasons, and exits with 1.")
    int check(
            @Mixin ConnectOptions connect,
            @Mixin SchemaFile file,
            @Option(
                            names = {"-o", "--output"},
                            defaultValue = "text",
                            description = "text, or json: one object for each reason. Default: ${DEFAULT-VALUE}.")
                    Form form)
            throws IOException {
        SchemaDefinition definition = file.read();
        try (HoldfastClient client = connect.connect()) {
            List<SchemaIncompatibility> problems = client.schemas().check(file.subject, definition);
            problems.forEach(problem -> Output.line(form == Form.json ? json(problem) : problem.message()));
            if (problems.isEmpty() && form == Form.text) {
                Output.line(
                        hasVersions(client.schemas(), file.subject)
                                ? "compatible"
                                : "compatible, because " + file.subject + " has no versions");
            }
            return problems.isEmpty() ? 0 : 1;
        }
    }

    private static boolean hasVersions(SchemaAdmin schemas, String subject) {
        try {
            return !schemas.versions(subject, false).isEmpty();
        } catch (HoldfastException e) {
            if (e.reason() != ErrorReason.SCHEMA_NOT_FOUND) {
                throw e;
            }
            return false;
        }
    }

    @Command(description = "Lists the subjects with their latest versions, or all versions of one subject.")
    int list(
            @Mixin ConnectOptions connect,
            @Parameters(paramLabel = "SUBJECT", arity = "0..1") @Nullable String subject,
            @Option(names = "--deleted", description = "Also list what is deleted, but not permanently.")
                    boolean deleted,
            @Mixin Listing listing) {
        try (HoldfastClient client = connect.connect()) {
            SchemaAdmin schemas = client.schemas();
            print(subject == null ? schemas.subjects(deleted) : schemas.versions(subject, deleted), listing);
        }
        return 0;
    }

    @Command(description = "Prints a schema.")
    int show(
            @Mixin ConnectOptions connect,
            @Parameters(paramLabel = "SUBJECT", arity = "0..1") @Nullable String subject,
            @Parameters(
                            paramLabel = "VERSION",
                            arity = "0..1",
                            converter = Arguments.FromOne.class,
                            description = "Default: the latest.")
                    @Nullable
                    Integer version,
            @Option(
                            names = "--id",
                            paramLabel = "ID",
                            converter = Arguments.FromOne.class,
                            description = "The id that a record carries, in place of a subject.")
                    @Nullable
                    Integer id,
            @Option(
                            names = {"-o", "--output"},
                            defaultValue = "text",
                            description =
                                    "text: only the schema. json: also its numbers and references. Default: ${DEFAULT-VALUE}.")
                    Form form) {
        if ((subject == null) == (id == null)) {
            throw new IllegalArgumentException("give either a subject or --id");
        }
        try (HoldfastClient client = connect.connect()) {
            SchemaAdmin schemas = client.schemas();
            ResolvedSchema found = subject == null
                    ? schemas.get(Objects.requireNonNull(id))
                    : schemas.get(subject, version == null ? SchemaAdmin.LATEST : version);
            SchemaVersion schema = found.schema();
            if (form == Form.json) {
                Output.line(json(schema).put("schema", schema.definition().text()));
            } else {
                Output.lines(schemas.indentedText(schema.id()).lines().toList());
            }
        }
        return 0;
    }

    @Command(description = "Deletes a subject, or one of its versions. Records with these schemas stay readable.")
    int delete(
            @Mixin ConnectOptions connect,
            @Parameters(paramLabel = "SUBJECT") String subject,
            @Parameters(
                            paramLabel = "VERSION",
                            arity = "0..1",
                            converter = Arguments.FromOne.class,
                            description = "Default: all.")
                    @Nullable
                    Integer version,
            @Option(
                            names = "--permanent",
                            description =
                                    "Remove versions that you have deleted before. Their records become unreadable.")
                    boolean permanent) {
        try (HoldfastClient client = connect.connect()) {
            SchemaAdmin schemas = client.schemas();
            List<Integer> deleted = version == null
                    ? schemas.deleteSubject(subject, permanent)
                    : schemas.deleteVersion(subject, version, permanent);
            deleted.forEach(one ->
                    Output.line("deleted version " + one + " of " + subject + (permanent ? " permanently" : "")));
        }
        return 0;
    }

    private static void print(List<SchemaVersion> versions, Listing listing) {
        listing.print(
                versions,
                SchemaCommand::json,
                new Table("SUBJECT", "VERSION", "ID", "FORMAT", "STATE"),
                one -> List.of(
                        one.subject(),
                        one.version(),
                        one.id(),
                        one.definition().format(),
                        one.isDeleted() ? "deleted" : "active"));
    }

    private static ObjectNode json(SchemaVersion schema) {
        ObjectNode object = JsonNodeFactory.instance
                .objectNode()
                .put("subject", schema.subject())
                .put("version", schema.version())
                .put("id", schema.id())
                .put("format", schema.definition().format().name())
                .put("deleted", schema.isDeleted());
        ArrayNode references = object.putArray("references");
        for (SchemaReference one : schema.definition().references()) {
            references
                    .addObject()
                    .put("name", one.name())
                    .put("subject", one.subject())
                    .put("version", one.version());
        }
        return object;
    }

    private static ObjectNode json(SchemaIncompatibility problem) {
        return JsonNodeFactory.instance
                .objectNode()
                .put("version", problem.version())
                .put("field", problem.field())
                .put("message", problem.message());
    }
}

package io.holdfast.cli.schema;

import io.holdfast.cli.ConnectOptions;
import io.holdfast.cli.Table;
import io.holdfast.cli.exchange.Listing;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.SchemaAdmin;
import io.holdfast.client.SchemaCompatibility;
import io.holdfast.client.SchemaMode;
import io.holdfast.client.SchemaSettings;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** {@code holdfast schema config}. */
@Command(
        name = "config",
        description = "Shows or changes the settings of a subject or of the registry. Prints those that apply.")
final class SchemaConfigCommand implements Runnable {
    @Mixin
    ConnectOptions connect = new ConnectOptions();

    @Parameters(
            paramLabel = "SUBJECT",
            arity = "0..1",
            description = "Default: the registry, whose settings apply unless a subject has its own.")
    @Nullable
    String subject;

    @Option(
            names = "--compatibility",
            paramLabel = "LEVEL",
            description = "What a new version must satisfy: ${COMPLETION-CANDIDATES}.")
    @Nullable
    SchemaCompatibility compatibility;

    @Option(
            names = "--normalize",
            negatable = true,
            description = "Sort the parts of new schemas whose order has no meaning.")
    @Nullable
    Boolean normalize;

    @Option(
            names = "--mode",
            paramLabel = "MODE",
            description = "Which changes are accepted: ${COMPLETION-CANDIDATES}.")
    @Nullable
    SchemaMode mode;

    @Option(names = "--reset", description = "First remove all that was set.")
    boolean reset;

    @Mixin
    Listing listing = new Listing();

    @Override
    public void run() {
        if (SchemaAdmin.REGISTRY.equals(subject)) { // such as an unset variable of a script
            throw new IllegalArgumentException("name a subject, or leave the argument out: it is empty");
        }
        String owner = subject == null ? SchemaAdmin.REGISTRY : subject;
        try (HoldfastClient client = connect.connect()) {
            SchemaAdmin schemas = client.schemas();
            if (reset) {
                schemas.clearMode(owner); // first, because READONLY refuses other changes
                schemas.clearCompatibility(owner);
            }
            if (compatibility != null || normalize != null || mode != null) {
                schemas.updateSettings(owner, new SchemaSettings(compatibility, normalize, mode));
            }
            print(schemas.effectiveSettings(owner));
        }
    }

    private void print(SchemaSettings settings) {
        ObjectNode object = JsonNodeFactory.instance
                .objectNode()
                .put("compatibility", String.valueOf(settings.compatibility()))
                .put("normalize", Boolean.TRUE.equals(settings.normalize()))
                .put("mode", String.valueOf(settings.mode()));
        listing.print(
                List.of(object),
                one -> one,
                new Table("COMPATIBILITY", "NORMALIZE", "MODE"),
                one -> one.valueStream().<Object>map(JsonNode::asString).toList());
    }
}

package io.holdfast.cli.declare;

import io.holdfast.cli.ConnectOptions;
import io.holdfast.cli.Output;
import io.holdfast.cli.declare.DeclaredChanges.Change;
import io.holdfast.cli.declare.DeclaredChanges.ImpossibleChangeException;
import io.holdfast.cli.security.Visibility;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.HoldfastException;
import io.holdfast.node.config.YamlFile;
import io.holdfast.text.TextFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Creates and changes topics and groups as a file describes them. */
@Command(
        name = "apply",
        mixinStandardHelpOptions = true,
        description = {
            "Creates the topics and groups of a file that the cluster does not have, and changes those that differ.",
            "Topics, groups and settings that are not in the file stay as they are. Nothing is deleted.",
            "holdfast export writes such a file. You can apply a file again at any time. Exit code 1 if a change"
                    + " failed."
        })
public final class ApplyCommand implements Callable<Integer> {
    private static final String STDIN = "-";

    @Mixin
    ConnectOptions connect = new ConnectOptions();

    @Option(
            names = {"-f", "--file"},
            required = true,
            paramLabel = "FILE",
            description = "YAML file; - for standard input.")
    String file = "";

    @Option(names = "--plan", description = "Only print what would change.")
    boolean plan;

    @Override
    public Integer call() throws IOException {
        String yaml = file.equals(STDIN)
                ? TextFile.read(System.in, "the input", YamlFile.MEBIBYTES_MAX)
                : TextFile.read(Path.of(file), YamlFile.MEBIBYTES_MAX);
        ClusterFile wanted = ClusterFile.parse(yaml, file.equals(STDIN) ? "the input" : file);
        int failed = 0;
        try (HoldfastClient client = connect.connect()) {
            Visibility visibility = Visibility.of(client);
            if (plan && !visibility.isComplete()) {
                Output.error("the plan may name topics or groups as new that exist: " + visibility.lack());
            }
            DeclaredChanges changes = DeclaredChanges.between(client, wanted);
            for (Change change : changes.changes()) {
                try {
                    change.check().run();
                    if (!plan) {
                        change.action().run();
                    }
                    Output.line((plan ? "would " : "") + change.what());
                } catch (HoldfastException | ImpossibleChangeException e) {
                    failed++;
                    Output.line("cannot " + change.what() + ": " + e.getMessage());
                }
            }
            int done = changes.changes().size() - failed;
            Output.line(done + (plan ? " to change, " : " changed, ") + changes.unchanged() + " unchanged"
                    + (failed == 0 ? "" : ", " + failed + " not possible"));
        }
        return failed == 0 ? 0 : 1;
    }
}

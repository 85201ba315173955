package io.holdfast.cli.declare;

import io.holdfast.cli.ConnectOptions;
import io.holdfast.cli.Output;
import io.holdfast.cli.declare.DeclaredChanges.Change;
import io.holdfast.cli.declare.DeclaredChanges.ImpossibleChangeException;
import io.holdfast.cli.security.Visibility;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.HoldfastException;
import io.holdfast.node.config.YamlFile;
import io.holdfast.record.DeclaredNames;
import io.holdfast.text.TextFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Creates and changes topics, groups and declarations as a file describes them. */
@Command(
        name = "apply",
        description = {
            "Creates the topics and groups of a file that the cluster does not have, and changes those that differ.",
            "It also declares the file's namespaces, exchanges, queues and bindings. What is not in the file stays as"
                    + " it is. Nothing is deleted.",
            "Each user and role of the file gets exactly its roles, limits and permissions, and loses all others. Passwords and API keys stay.",
            "holdfast export writes such a file. You can apply a file again at any time. Exit code 1 if a change"
                    + " failed.",
            "The file can also have the definitions that RabbitMQ exports. Policies then become arguments of the"
                    + " queues and exchanges that they match. A line names each thing that is left out, and what to do"
                    + " instead."
        },
        footer = {
            "",
            "A topic cannot lose partitions, and an existing consumer group, exchange or declared queue"
                    + " cannot change. The start of a group counts only when it is created. While subjects move between"
                    + " two topics, neither stores their messages.",
            "",
            "An exchange also takes durable, auto-delete, internal, delayed and arguments. A queue also"
                    + " takes durable, auto-delete and preset-arguments. A binding can name an exchange in place of a"
                    + " queue. An export omits later changes to the topic and group of a declared queue."
        })
public final class ApplyCommand implements Callable<Integer> {
    private static final String STDIN = "-";

    @Mixin
    ConnectOptions connect = new ConnectOptions();

    @Option(
            names = {"-f", "--file"},
            required = true,
            paramLabel = "FILE",
            description = "YAML file, or RabbitMQ's definitions in JSON; - for standard input.")
    String file = "";

    @Option(
            names = {"--namespace", "--vhost"},
            paramLabel = "NAME",
            description = "For RabbitMQ's definitions of one virtual host: the namespace to put them in. Default: the"
                    + " one that the file names, or /. For those of a cluster: take only this virtual host.")
    @Nullable
    String namespace;

    @Option(names = "--plan", description = "Only print what would change.")
    boolean plan;

    @Override
    public Integer call() throws IOException {
        String text = file.equals(STDIN)
                ? TextFile.read(System.in, "the input", YamlFile.MEBIBYTES_MAX)
                : TextFile.read(Path.of(file), YamlFile.MEBIBYTES_MAX);
        String name = file.equals(STDIN) ? "the input" : file;
        if (RabbitDefinitions.recognizes(text)) {
            RabbitDefinitions definitions =
                    RabbitDefinitions.parse(text, name, namespace == null ? null : DeclaredNames.namespace(namespace));
            return apply(ClusterFile.of(definitions.declarations()), definitions.leftOut());
        }
        if (namespace != null) {
            throw new IllegalArgumentException("leave out --namespace: it is only for RabbitMQ's definitions");
        }
        return apply(ClusterFile.parse(text, name), List.of());
    }

    private int apply(ClusterFile wanted, List<String> leftOut) {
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
            leftOut.forEach(what -> Output.line((plan ? "would " : "") + "leave out " + what));
            int done = changes.changes().size() - failed;
            Output.line(done + (plan ? " to change, " : " changed, ") + changes.unchanged() + " unchanged"
                    + (failed == 0 ? "" : ", " + failed + " not possible")
                    + (leftOut.isEmpty() ? "" : ", " + leftOut.size() + " left out"));
        }
        return failed == 0 ? 0 : 1;
    }
}

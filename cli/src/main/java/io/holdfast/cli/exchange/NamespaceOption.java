package io.holdfast.cli.exchange;

import io.holdfast.cli.declare.Declarations.Name;
import io.holdfast.client.ExchangeAdmin;
import io.holdfast.record.DeclaredNames;
import picocli.CommandLine.Option;

/** The namespace that a command works in. */
final class NamespaceOption {
    @Option(
            names = {"--namespace", "--vhost"},
            paramLabel = "NAME",
            description = "The namespace (virtual host). Default: /.")
    String given = ExchangeAdmin.DEFAULT_NAMESPACE;

    String name() {
        return DeclaredNames.namespace(given);
    }

    Name of(String name) {
        return new Name(name(), name);
    }
}

package io.holdfast.cli;

import io.holdfast.cli.Contexts.Context;
import io.holdfast.client.ClientSettings;
import io.holdfast.client.Credentials;
import io.holdfast.client.ErrorReason;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.HoldfastException;
import io.holdfast.client.WriteOutcome;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** How client commands find the cluster. */
public final class ConnectOptions {
    private static final Pattern ADDRESS = Pattern.compile("(\\[[0-9a-fA-F:.%]+]|[^:/\\s]+):(\\d{1,5})");
    private static final int PORT_MAX = 65_535;

    @Option(
            names = {"-a", "--address"},
            paramLabel = "HOST:PORT",
            split = ",",
            description = "Addresses of one or more nodes, separated by commas. Default: $HOLDFAST_ADDRESS, then the"
                    + " context, then 127.0.0.1:7400.")
    List<String> addresses = List.of();

    @Option(
            names = "--context",
            paramLabel = "NAME",
            description = "Use the address, certificates and user of this context: see holdfast context. Default:"
                    + " $HOLDFAST_CONTEXT, then the current context.")
    @Nullable
    String context;

    @Option(
            names = "--certificates",
            paramLabel = "DIR",
            description = "For a secured cluster: folder with ca.crt, and optionally client.crt and client.key."
                    + " Default: $HOLDFAST_CERTIFICATES, then the context.")
    @Nullable
    Path certificates;

    @Option(
            names = "--user",
            paramLabel = "USER",
            description = "Connect as this user, with the password in $HOLDFAST_PASSWORD. Default: $HOLDFAST_USER,"
                    + " then the user of the context, then the API key in $HOLDFAST_API_KEY, then the user of the"
                    + " certificate.")
    @Nullable
    String user;

    private String variablePrefix = "HOLDFAST_";

    /** For a second cluster, whose credentials are in HOLDFAST_SOURCE_USER and so on. */
    public static ConnectOptions ofSource(
            List<String> addresses, @Nullable String context, @Nullable Path certificates) {
        ConnectOptions options = new ConnectOptions();
        options.addresses = addresses;
        options.context = context;
        options.certificates = certificates;
        options.variablePrefix = "HOLDFAST_SOURCE_";
        return options;
    }

    /**
     * Connects to the chosen nodes.
     *
     * @throws IllegalArgumentException if an address is not HOST:PORT
     * @throws HoldfastException if none of the host names can be resolved
     */
    public HoldfastClient connect() {
        return connect(false);
    }

    /** @param toAnyReplica see {@link HoldfastClient#connectToAnyReplica} */
    public HoldfastClient connect(boolean toAnyReplica) {
        Context from = context();
        List<String> chosen = addresses.stream().map(String::strip).toList();
        if (chosen.isEmpty()) {
            String other = from.address().isEmpty() ? variable("ADDRESS") : from.address();
            chosen = other == null ? List.of("127.0.0.1:7400") : List.of(other.split("\\s*,\\s*"));
        }
        List<String> unknown =
                chosen.stream().filter(address -> !isKnown(address)).toList();
        if (unknown.size() == chosen.size()) {
            throw new HoldfastException(
                    ErrorReason.UNAVAILABLE,
                    WriteOutcome.NOT_APPLIED,
                    "check --address: no host is known as " + String.join(" or ", unknown));
        }
        ClientSettings settings = ClientSettings.builder(String.join(",", chosen))
                .name("holdfast-cli")
                .certificates(certificates(from))
                .credentials(credentials(from))
                .plaintextLogin("true".equalsIgnoreCase(variable("PLAINTEXT_LOGIN")))
                .rack(Objects.requireNonNullElse(variable("RACK"), ""))
                .build();
        return toAnyReplica ? HoldfastClient.connectToAnyReplica(settings) : HoldfastClient.connect(settings);
    }

    /** The context to use. None if an address is given, because certificates are valid for one cluster only. */
    private Context context() {
        String name = context != null ? context : variable("CONTEXT");
        if (!addresses.isEmpty() || (name == null && variable("ADDRESS") != null)) {
            if (context != null) {
                throw new IllegalArgumentException("give --context or --address, not both");
            }
            return Context.NONE;
        }
        try {
            Contexts contexts = Contexts.load();
            String chosen = name != null ? name : contexts.current();
            return chosen == null ? Context.NONE : contexts.get(chosen);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read the contexts: " + e.getMessage(), e);
        }
    }

    private @Nullable Path certificates(Context from) {
        if (certificates != null) {
            return certificates;
        }
        String folder = variable("CERTIFICATES");
        if (folder == null) {
            folder = from.certificates().isEmpty() ? null : from.certificates();
        }
        return folder == null ? null : Path.of(folder);
    }

    /** Passwords and keys come from the environment, because other users of the machine can read a command line. */
    private @Nullable Credentials credentials(Context from) {
        String name = user != null ? user : variable("USER");
        if (name == null && !from.user().isEmpty()) {
            name = from.user();
        }
        if (name != null) {
            String password = variable("PASSWORD");
            if (password == null) {
                throw new IllegalArgumentException(
                        "set " + variablePrefix + "PASSWORD to the password of user '" + name + "'");
            }
            return Credentials.password(name, password);
        }
        String key = variable("API_KEY");
        return key == null ? null : Credentials.apiKey(key);
    }

    private @Nullable String variable(String name) {
        String value = System.getenv(variablePrefix + name);
        return value == null || value.isBlank() ? null : value.trim();
    }

    private static boolean isKnown(String address) {
        Matcher parts = ADDRESS.matcher(address);
        if (!parts.matches()
                || Integer.parseInt(parts.group(2)) > PORT_MAX
                || parts.group(2).equals("0")) {
            throw new IllegalArgumentException("'" + address + "' is not HOST:PORT, such as 127.0.0.1:7400");
        }
        return !new InetSocketAddress(parts.group(1), Integer.parseInt(parts.group(2))).isUnresolved();
    }
}

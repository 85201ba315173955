package io.holdfast.cli.schema;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.holdfast.cli.ConnectOptions;
import io.holdfast.client.HoldfastClient;
import io.holdfast.pem.TlsContexts;
import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code holdfast schema import}. */
@Command(
        name = "import",
        description = {
            "Copies another registry with its ids, versions and compatibility. Run it again to catch up, or after an interruption.",
            "The login at the source comes from $HOLDFAST_SOURCE_USER and $HOLDFAST_SOURCE_PASSWORD, or from $HOLDFAST_SOURCE_TOKEN.",
            "",
            "Exit code 1 if a subject or a version is refused. The output names it, and the others are imported."
        })
final class SchemaImportCommand implements Callable<Integer> {
    @Mixin
    ConnectOptions connect = new ConnectOptions();

    @Parameters(paramLabel = "URL", description = "A registry with Confluent's REST API, such as http://registry:8081.")
    String url = "";

    @Option(
            names = "--from-ca",
            paramLabel = "FILE",
            description = "The authorities of the source's certificate, as PEM. Default: those that Java trusts.")
    @Nullable
    Path authorities;

    @Option(names = "--except", paramLabel = "SUBJECT", description = "Leave out this subject. Can be repeated.")
    List<String> exceptions = List.of();

    @Override
    public Integer call() throws IOException {
        try (ForeignRegistry source = new ForeignRegistry(
                        checkedUrl(),
                        authorization(System.getenv()),
                        authorities == null ? null : trusting(authorities),
                        ForeignRegistry.CALL_TIME);
                HoldfastClient client = connect.connect()) {
            return new SchemaImport(client).run(source, exceptions) ? 0 : 1;
        }
    }

    /** Its errors do not repeat the URL, which can have a password. */
    private String checkedUrl() {
        if (url.contains("@")) {
            throw new IllegalArgumentException(
                    "move the login from the URL to HOLDFAST_SOURCE_USER and HOLDFAST_SOURCE_PASSWORD");
        }
        String usage =
                "give one URL without a query, and without an underscore in its host, such as http://registry:8081";
        if (!url.matches("https?://[^/?#,][^?#,]*")) {
            throw new IllegalArgumentException(usage);
        }
        try {
            return new URI(url).parseServerAuthority().toASCIIString().replaceFirst("/+$", "");
        } catch (URISyntaxException e) {
            throw new IllegalArgumentException(usage, e);
        }
    }

    private static @Nullable String authorization(Map<String, String> variables) {
        String token = variables.getOrDefault("HOLDFAST_SOURCE_TOKEN", "").strip();
        String user = variables.getOrDefault("HOLDFAST_SOURCE_USER", "");
        if (!token.matches("\\p{Graph}*")) { // Java's own error would print it
            throw new IllegalArgumentException("set HOLDFAST_SOURCE_TOKEN to one word of ASCII");
        }
        if (!token.isEmpty()) {
            return "Bearer " + token;
        }
        String login = user + ":" + variables.getOrDefault("HOLDFAST_SOURCE_PASSWORD", "");
        return user.isEmpty() ? null : "Basic " + Base64.getEncoder().encodeToString(login.getBytes(UTF_8));
    }

    private static SSLContext trusting(Path file) throws IOException {
        try {
            return TlsContexts.trusting(file);
        } catch (GeneralSecurityException e) {
            throw new IOException("check --from-ca: " + e.getMessage(), e);
        }
    }
}

package io.holdfast.cli.security;

import io.holdfast.cli.CommandGroup;
import io.holdfast.cli.ConnectOptions;
import io.holdfast.cli.Output;
import io.holdfast.cli.Table;
import io.holdfast.cli.TimeSpans;
import io.holdfast.client.ApiKey;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.User;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

/** Users. */
@Command(
        name = "user",
        addMethodSubcommands = false,
        description = "Creates, lists, changes and deletes users and their API keys.")
public final class UserCommand extends CommandGroup {
    @Command(
            description = {
                "Creates a user. It has no permissions yet: see holdfast permission grant.",
                "A user without a password connects with a certificate or an API key."
            })
    int create(
            @Mixin ConnectOptions connect,
            @Parameters(paramLabel = "USER", description = "Name: 1 to 100 characters of a-z A-Z 0-9 . _ - @")
                    String name,
            @Mixin PasswordOptions newPassword,
            @Option(
                            names = "--role",
                            description = "A role of the user; may be repeated. Users with the role 'administrator'"
                                    + " can do everything.")
                    @Nullable
                    List<String> roles)
            throws IOException {
        String password = newPassword.read(name, spec.commandLine());
        try (HoldfastClient client = connect.connect()) {
            print(client.security().createUser(name, password, roles == null ? List.of() : roles));
        }
        return 0;
    }

    private static void print(User user) {
        Output.line("user " + user.name()
                + (user.roles().isEmpty() ? "" : ", roles " + String.join(" ", user.roles()))
                + (user.hasPassword() ? ", with password" : ", without password")
                + LimitOptions.text(user.limits()));
    }

    @Command(description = "Changes the password, the roles or the limits of a user.")
    int update(
            @Mixin ConnectOptions connect,
            @Parameters(paramLabel = "USER") String name,
            @Mixin PasswordOptions newPassword,
            @Option(names = "--no-password", description = "Remove the password.") boolean without,
            @Option(names = "--add-role", description = "Role to add; may be repeated.") @Nullable List<String> added,
            @Option(names = "--remove-role", description = "Role to remove; may be repeated.") @Nullable
                    List<String> removed,
            @Mixin LimitOptions limits)
            throws IOException {
        if (newPassword.isSet() && without) {
            throw new ParameterException(spec.commandLine(), "choose a new password or --no-password");
        }
        String password = newPassword.read(name, spec.commandLine());
        try (HoldfastClient client = connect.connect()) {
            print(client.security().updateUser(name, user -> {
                Objects.requireNonNullElse(added, List.<String>of()).forEach(user::addRole);
                Objects.requireNonNullElse(removed, List.<String>of()).forEach(user::removeRole);
                if (newPassword.isSet() || without) {
                    user.password(password);
                }
                limits.addTo(user);
            }));
        }
        return 0;
    }

    @Command(description = "Lists all users and their API keys.")
    int list(@Mixin ConnectOptions connect) {
        try (HoldfastClient client = connect.connect()) {
            Table table = new Table("USER", "ROLES", "PASSWORD", "API KEYS");
            for (User user : client.security().users()) {
                table.row(
                        user.name(),
                        user.roles().isEmpty() ? "-" : String.join(" ", user.roles()),
                        user.hasPassword() ? "yes" : "no",
                        user.apiKeys().isEmpty()
                                ? "-"
                                : String.join(
                                        ", ",
                                        user.apiKeys().stream()
                                                .map(UserCommand::text)
                                                .toList()));
            }
            table.print();
        }
        return 0;
    }

    private static String text(ApiKey key) {
        return key.id()
                + (key.description().isEmpty() ? "" : " (" + key.description() + ")")
                + (key.expires() == null ? "" : " until " + key.expires());
    }

    @Command(description = "Deletes a user with its permissions and API keys. Its connections stop working.")
    int delete(@Mixin ConnectOptions connect, @Parameters(paramLabel = "USER") String name) {
        try (HoldfastClient client = connect.connect()) {
            client.security().deleteUser(name);
            Output.line("deleted user " + name);
        }
        return 0;
    }

    @Command(
            name = "create-key",
            description = {
                "Creates an API key and prints it. It cannot be shown again.",
                "A program uses it instead of the user's password. The holdfast command reads it from $HOLDFAST_API_KEY."
            })
    int createKey(
            @Mixin ConnectOptions connect,
            @Parameters(paramLabel = "USER") String name,
            @Option(names = "--description", defaultValue = "", description = "What the key is for.")
                    String description,
            @Option(
                            names = "--valid-for",
                            converter = TimeSpans.class,
                            paramLabel = "TIME",
                            description = "How long the key is valid, such as 90d. Default: it does not expire.")
                    @Nullable
                    Duration validFor) {
        try (HoldfastClient client = connect.connect()) {
            Output.line(
                    client.security().createApiKey(name, description, validFor).secret());
        }
        return 0;
    }

    @Command(name = "delete-key", description = "Deletes an API key.")
    int deleteKey(
            @Mixin ConnectOptions connect,
            @Parameters(paramLabel = "USER") String name,
            @Parameters(paramLabel = "KEY-ID", description = "Id of the key, as holdfast user list shows it.")
                    String keyId) {
        try (HoldfastClient client = connect.connect()) {
            client.security().deleteApiKey(name, keyId);
            Output.line("deleted API key " + keyId + " of user " + name);
        }
        return 0;
    }
}

package io.holdfast.chaos;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * One fact about a command, flag, setting or HTTP route on which a script can rely. The facts come from the pages of
 * {@code docs/reference}, which a test generates from the code, and from the files that define the API.
 *
 * @param name what changes.md calls it, such as {@code holdfast topic create --partitions} or {@code GET /v1/topics}
 */
record Promise(String name, String fact) {
    /** The one kind of fact that a script must obey, so that a new one is a break. */
    static final String REQUIRED = "is required";

    private static final Pattern HEADING = Pattern.compile("#+ (holdfast .*|Connection options)");
    private static final Pattern ARGUMENT =
            Pattern.compile("\\| `(?:(-[\\w-]+(?:, -[\\w-]+)*)( )?)?.*?`( \\(required\\))? \\|.*");
    private static final Pattern SETTING = Pattern.compile("\\| `([^`]+)`<br>`(\\w+)` \\| (.*?) ?\\| .*");
    private static final Pattern ROUTE =
            Pattern.compile("\\brpc (\\w+)\\(|\\b(get|put|post|patch|delete): \"(/[^\"]*)\"");

    /** The name without its flag. */
    String command() {
        return name.replaceFirst(" -.*", "");
    }

    /** The options for the connection count as flags of {@code holdfast} itself. */
    static Set<Promise> ofCommands(Manual manual) throws IOException {
        Set<Promise> promises = new LinkedHashSet<>();
        String command = "";
        int position = 0;
        for (String line : Files.readAllLines(manual.root().resolve("docs/reference/commands.md"))) {
            Matcher heading = HEADING.matcher(line);
            Matcher argument = ARGUMENT.matcher(line);
            if (heading.matches()) {
                command = heading.group(1).replace("Connection options", "holdfast");
                position = 0;
                promises.add(new Promise(command, "exists"));
            } else if (argument.matches() && argument.group(1) == null) {
                position++;
                add(command, "argument " + position + " ", "exists", argument, promises);
            } else if (argument.matches()) {
                String fact = argument.group(2) == null ? "takes no value" : "takes a value";
                for (String flag : argument.group(1).split(", ")) {
                    add(command + " " + flag, "", fact, argument, promises);
                }
            }
        }
        return promises;
    }

    private static void add(String name, String part, String fact, Matcher argument, Set<Promise> promises) {
        promises.add(new Promise(name, part + fact));
        if (argument.group(3) != null) {
            promises.add(new Promise(name, part + REQUIRED));
        }
    }

    static Set<Promise> ofSettings(Manual manual) throws IOException {
        Set<Promise> promises = new LinkedHashSet<>();
        for (String line : Files.readAllLines(manual.root().resolve("docs/reference/settings.md"))) {
            Matcher setting = SETTING.matcher(line);
            if (setting.matches()) {
                promises.add(new Promise(
                        setting.group(1),
                        "has the variable %s and the default %s".formatted(setting.group(2), setting.group(3))));
            }
        }
        return promises;
    }

    /** Only the routes that call a method of gRPC. buf checks the messages of these methods, but not their routes. */
    static Set<Promise> ofRoutes(Manual manual) throws IOException {
        Set<Promise> promises = new LinkedHashSet<>();
        for (Path file : manual.files("proto/src/main/protobuf/holdfast/v1", ".proto")) {
            String method = "";
            for (Matcher found = ROUTE.matcher(Files.readString(file)); found.find(); ) {
                if (found.group(1) != null) {
                    method = found.group(1);
                } else {
                    promises.add(new Promise(
                            found.group(2).toUpperCase(Locale.ROOT) + " " + found.group(3), "calls " + method));
                }
            }
        }
        return promises;
    }
}

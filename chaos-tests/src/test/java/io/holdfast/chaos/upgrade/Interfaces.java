package io.holdfast.chaos.upgrade;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.holdfast.cli.Main;
import io.holdfast.node.config.Setting;
import io.holdfast.testing.EmbeddedNode;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/**
 * Lists what the version on the class path offers to scripts, one promise in each line. An addition to the product only adds lines.
 * deploy/record-release.sh runs this file alone with the jars of a release, so it uses no other class of the tests.
 */
final class Interfaces {
    /** Marks the one kind of line that is a demand: a released command must not get a new one. */
    static final String REQUIRES = " requires ";

    /** Stands for any larger number of arguments. */
    private static final int ARGUMENTS_MAX = 5;

    /** Routes that the OpenAPI description leaves out. */
    private static final List<String> OTHER_ROUTES = List.of(
            "GET /",
            "GET /health/live",
            "GET /health/ready",
            "GET /metrics",
            "GET /v1/cluster/events",
            "GET /v1/openapi.json",
            "GET /v1/session",
            "POST /v1/session",
            "DELETE /v1/session");

    private Interfaces() {}

    /** Writes the lists into the folder that the argument names. */
    public static void main(String[] arguments) throws IOException, InterruptedException {
        Path folder = Files.createDirectories(Path.of(arguments[0]));
        Files.write(folder.resolve("commands.txt"), commands());
        Files.write(folder.resolve("settings.txt"), settings());
        Files.write(folder.resolve("routes.txt"), routes());
    }

    static Set<String> commands() {
        Set<String> lines = new TreeSet<>();
        addCommand("holdfast", Main.commandLine(), lines);
        return lines;
    }

    private static void addCommand(String name, CommandLine command, Set<String> lines) {
        CommandSpec spec = command.getCommandSpec();
        lines.add(name);
        spec.options().forEach(option -> addOption(name, option, lines));
        addArguments(name, spec.positionalParameters(), lines);
        command.getSubcommands().forEach((word, subcommand) -> addCommand(name + " " + word, subcommand, lines));
    }

    private static void addOption(String command, OptionSpec option, Set<String> lines) {
        for (String name : option.names()) {
            if (option.arity().min() == 0) {
                lines.add(command + " " + name);
            }
            if (option.arity().max() > 0) {
                lines.add(command + " " + name + " VALUE");
            }
        }
        String flag = command + " " + option.longestName();
        if (option.negatable()) {
            lines.add(flag + " can be negated");
        }
        if (option.isMultiValue()) {
            lines.add(flag + " can be repeated");
        }
        if (option.required() && option.group() == null) {
            lines.add(command + REQUIRES + option.longestName());
        }
        addValues(flag, option, lines);
    }

    private static void addArguments(String command, List<PositionalParamSpec> arguments, Set<String> lines) {
        long min = 0;
        long max = 0;
        for (PositionalParamSpec argument : arguments) {
            min += argument.group() == null ? argument.arity().min() : 0;
            max += argument.isMultiValue() ? ARGUMENTS_MAX : argument.arity().max();
            addValues(command + " argument " + (argument.index().min() + 1), argument, lines);
        }
        for (long count = min; count <= Math.min(max, ARGUMENTS_MAX); count++) {
            lines.add(command + " with " + count + " arguments");
        }
    }

    private static void addValues(String name, ArgSpec argument, Set<String> lines) {
        for (Class<?> type : argument.auxiliaryTypes()) {
            if (type.isEnum()) {
                for (Object choice : type.getEnumConstants()) {
                    lines.add(name + " can be " + ((Enum<?>) choice).name());
                }
            }
        }
        Object absent = argument.defaultValue() == null ? argument.initialValue() : argument.defaultValue();
        boolean isPrintable = absent instanceof String
                || absent instanceof Number
                || absent instanceof Enum
                || absent instanceof Duration;
        if (isPrintable && !argument.required()) {
            lines.add(name + " defaults to '" + absent + "'");
        }
    }

    static Set<String> settings() {
        Set<String> lines = new TreeSet<>();
        for (Setting setting : Setting.values()) {
            lines.add(setting.key() + " (" + setting.environmentName() + ") defaults to '" + setting.defaultValue()
                    + "'");
        }
        return lines;
    }

    /** Asks a node. The fields of bodies are those of the gRPC API, which buf checks. */
    static Set<String> routes() throws IOException, InterruptedException {
        Set<String> lines = new TreeSet<>();
        HttpClient http =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
        try (EmbeddedNode node = EmbeddedNode.start()) {
            try (InputStream description =
                    send(http, node, "GET /v1/openapi.json").body()) {
                addDescribed(new ObjectMapper().readTree(description), lines);
            }
            for (String route : OTHER_ROUTES) {
                HttpResponse<InputStream> answer = send(http, node, route);
                answer.body().close();
                if (answer.statusCode() != 404 && answer.statusCode() != 405) {
                    // The type tells the route from the console's page, which answers for unknown paths.
                    String type = answer.headers().firstValue("Content-Type").orElse("nothing");
                    lines.add(route + " answers with " + type.replaceFirst(";.*", ""));
                }
            }
        }
        return lines;
    }

    private static HttpResponse<InputStream> send(HttpClient http, EmbeddedNode node, String route)
            throws IOException, InterruptedException {
        String[] words = route.split(" ", 2);
        return http.send(
                HttpRequest.newBuilder(URI.create(node.httpUrl() + words[1]))
                        .header("Accept", route.endsWith("/events") ? "text/event-stream" : "*/*")
                        .method(words[0], HttpRequest.BodyPublishers.noBody())
                        .build(),
                HttpResponse.BodyHandlers.ofInputStream());
    }

    private static void addDescribed(JsonNode description, Set<String> lines) {
        for (Map.Entry<String, JsonNode> path : description.get("paths").properties()) {
            for (Map.Entry<String, JsonNode> method : path.getValue().properties()) {
                String route = method.getKey().toUpperCase(Locale.ROOT) + " " + path.getKey();
                JsonNode operation = method.getValue();
                lines.add(route);
                for (JsonNode parameter : operation.path("parameters")) {
                    if (parameter.get("in").asText().equals("query")) {
                        lines.add(route + " ?" + parameter.get("name").asText());
                    }
                }
                addMessage(route + " takes ", operation.path("requestBody"), lines);
                addMessage(route + " returns ", operation.at("/responses/200"), lines);
            }
        }
    }

    private static void addMessage(String start, JsonNode body, Set<String> lines) {
        for (String reference : body.findValuesAsText("$ref")) {
            lines.add(start + reference.substring(reference.lastIndexOf('/') + 1));
        }
    }
}

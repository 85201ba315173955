package io.holdfast.natssuite;

import io.holdfast.node.config.FreePorts;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The server that a test asks for, in the terms of nats-server.
 *
 * @param configuration the text of a configuration file
 * @param arguments of the command line
 */
public record ServerNeeds(int port, String configuration, List<String> arguments) {
    public static int freePort() throws IOException {
        return FreePorts.find(1).get(0);
    }

    Optional<String> argument(String flag) {
        int at = arguments.indexOf(flag);
        return at < 0 ? Optional.empty() : Optional.of(arguments.get(at + 1));
    }

    /** host:port at which this server listens for the others of its cluster, and then those of the others. */
    List<String> clusterAddresses() {
        return Pattern.compile("127\\.0\\.0\\.1:[0-9]+")
                .matcher(configuration)
                .results()
                .map(MatchResult::group)
                .toList();
    }

    /** The first word after an option that begins a line. */
    Optional<String> option(String name) {
        Matcher line = Pattern.compile("(?m)^\\s*" + name + "\\b[\\s:=]*(\\S+)").matcher(configuration);
        return line.find() ? Optional.of(line.group(1)) : Optional.empty();
    }
}

package io.holdfast.cli;

import io.holdfast.cli.local.LocalHttp;
import java.util.Set;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The health check of the image, whose base may have no HTTP client. */
@Command(
        name = "ready",
        description = {
            "Asks one node whether it is ready. If it is not, prints the reason and exits with 1.",
            "",
            "Works with and without TLS. It sends no credentials, and does not check the node's certificate."
        })
final class NodeReadyCommand implements Callable<Integer> {
    private static final Set<String> ALL_ADDRESSES = Set.of("", "0.0.0.0", "::");
    private static final int PORT_MAX = 65_535;

    @Option(
            names = "--host",
            paramLabel = "HOST",
            defaultValue = "${env:HOLDFAST_LISTEN_HOST:-127.0.0.1}",
            description = "Name or address of the node. Default: $HOLDFAST_LISTEN_HOST, then 127.0.0.1.")
    String host = "";

    @Option(
            names = "--http-port",
            paramLabel = "PORT",
            defaultValue = "${env:HOLDFAST_LISTEN_HTTP_PORT:-7402}",
            description = "Its listen.http-port. Default: $HOLDFAST_LISTEN_HTTP_PORT, then 7402.")
    int port;

    @Override
    public Integer call() {
        if (port < 1 || port > PORT_MAX) {
            throw new IllegalArgumentException("the node needs an HTTP port from 1 to " + PORT_MAX + ", not " + port);
        }
        String asked = ALL_ADDRESSES.contains(host) ? "127.0.0.1" : host;
        String why = LocalHttp.whyNotReady(asked, port);
        Output.line(why.isEmpty() ? "ready" : "the node at " + asked + ":" + port + " is not ready: " + why);
        return why.isEmpty() ? 0 : Main.EXIT_FAILED;
    }
}

package io.holdfast.chaos;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** RabbitMQ with its default settings, on free ports of 127.0.0.1. A test is skipped if it is not installed. */
record RabbitServer(StartedProgram names, StartedProgram server, int port) implements AutoCloseable {
    /**
     * Whether the clients' scripts also run on RabbitMQ. That checks the scripts and not Holdfast, so only a class that is run by its name,
     * and the long tests, do it.
     */
    static final boolean CHECKS_SCRIPTS =
            System.getProperty("it.test") != null || Boolean.getBoolean("holdfast.check-scripts");

    private static final String NEED = "apt-get install rabbitmq-server";
    /** The script on the PATH changes the user, and works only for root. */
    private static final Path SCRIPT = Path.of("/usr/lib/rabbitmq/bin/rabbitmq-server");

    /** @param folder for its data and its log */
    static RabbitServer start(Path folder) throws IOException {
        return start(folder, List.of(), List.of());
    }

    /** @param settings the lines of its rabbitmq.conf */
    static RabbitServer start(Path folder, List<String> plugins, List<String> settings) throws IOException {
        assumeTrue(Files.exists(SCRIPT), "needs " + NEED);
        Path home = Files.createTempDirectory(folder, "rabbitmq");
        Files.writeString(home.resolve("plugins"), plugins + ".\n");
        Files.write(home.resolve("CONFIG_FILE.conf"), settings);
        String namesPort = Integer.toString(FreePort.find());
        int port = FreePort.find();
        ProcessBuilder server = new ProcessBuilder(SCRIPT.toString());
        Map<String, String> variables = server.environment();
        variables.put("HOME", home.toString());
        variables.put("ERL_EPMD_ADDRESS", "127.0.0.1");
        variables.put("ERL_EPMD_PORT", namesPort);
        variables.put("RABBITMQ_NODENAME", "test@localhost");
        variables.put("RABBITMQ_NODE_IP_ADDRESS", "127.0.0.1");
        variables.put("RABBITMQ_NODE_PORT", Integer.toString(port));
        variables.put("RABBITMQ_DIST_PORT", Integer.toString(FreePort.find()));
        // Without these options, idle schedulers spin, and take the processors from other tests.
        variables.put(
                "RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS",
                "+S 1 +sbwt none +sbwtdcpu none +sbwtdio none -kernel inet_dist_use_interface {127,0,0,1}");
        variables.put("RABBITMQ_LOGS", "-");
        variables.put("RABBITMQ_ENABLED_PLUGINS_FILE", home.resolve("plugins").toString());
        for (String name : List.of("MNESIA_BASE", "LOG_BASE", "CONFIG_FILE", "CONF_ENV_FILE", "ADVANCED_CONFIG_FILE")) {
            variables.put("RABBITMQ_" + name, home.resolve(name).toString());
        }
        // Erlang would start a name server that outlives the test.
        StartedProgram names = StartedProgram.start(
                new ProcessBuilder("epmd", "-address", "127.0.0.1", "-port", namesPort), folder, NEED);
        return new RabbitServer(names, StartedProgram.start(server, folder, NEED), port);
    }

    /** host:port for clients. Waits until the server listens. */
    String address() {
        server.await("started TCP listener on 127.0.0.1:" + port);
        return "127.0.0.1:" + port;
    }

    @Override
    public void close() {
        server.close();
        names.close();
    }
}

package io.holdfast.chaos;

import io.holdfast.chaos.DocumentedShell.Job;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** Workers of Kafka Connect that write exactly once, with Debezium's connector for PostgreSQL. Their timeouts are the defaults. */
final class DebeziumWorkers implements AutoCloseable {
    private static final String CURL = "curl -fs --retry 200 --retry-delay 1 --retry-all-errors ";

    private final Path folder;
    private final DocumentedShell shell;
    private final List<Job> jobs = new ArrayList<>();
    private final List<String> urls = new ArrayList<>();

    DebeziumWorkers(Path folder, Path libraries) throws IOException {
        this.folder = folder;
        shell = new DocumentedShell(folder);
        shell.install(
                "connect-distributed.sh",
                "-Xmx384m -cp '" + libraries.toAbsolutePath() + "/*' org.apache.kafka.connect.cli.ConnectDistributed");
    }

    /** Starts a worker, and waits until it is in its group. */
    void add(String addresses) throws IOException, InterruptedException {
        String url = "http://127.0.0.1:" + FreePort.find();
        String file = "worker-" + jobs.size() + ".properties";
        Files.writeString(
                folder.resolve(file),
                DocumentedSection.of("protocols/kafka.md", "Kafka Connect")
                                .code("properties")
                                .replaceFirst("holdfast-1.*", addresses)
                        + """
                        listeners = %s
                        exactly.once.source.support = enabled
                        plugin.discovery = service_load
                        """.formatted(url));
        jobs.add(shell.start("exec connect-distributed.sh " + file));
        urls.add(url);
        shell.run(CURL + url + "/health");
    }

    /** Copies a table to the topic TABLE.public.TABLE, with a connector that has the name of the table. */
    void copy(Postgres database, String table) throws IOException, InterruptedException {
        Files.writeString(folder.resolve("connector.json"), """
            {
              "connector.class": "io.debezium.connector.postgresql.PostgresConnector",
              "database.hostname": "127.0.0.1",
              "database.port": "%2$s",
              "database.user": "postgres",
              "database.password": "unused",
              "database.dbname": "postgres",
              "plugin.name": "pgoutput",
              "slot.name": "%1$s",
              "publication.name": "%1$s",
              "topic.prefix": "%1$s",
              "table.include.list": "public.%1$s"
            }
            """.formatted(table, database.port()));
        shell.run(CURL + "-X PUT -d @connector.json -H 'Content-Type: application/json' " + urls.get(0) + "/connectors/"
                + table + "/config");
    }

    /** The state and the worker of a connector's only task. */
    JsonNode task(String connector) throws IOException, InterruptedException {
        return new ObjectMapper()
                .readTree(shell.run(CURL + urls.get(0) + "/connectors/" + connector + "/tasks/0/status"));
    }

    void checkRun() {
        jobs.forEach(Job::checkRuns);
    }

    @Override
    public void close() {
        shell.close();
    }
}

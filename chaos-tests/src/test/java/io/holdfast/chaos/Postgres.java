package io.holdfast.chaos;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** A PostgreSQL server with logical decoding, on a port of 127.0.0.1. It trusts every client. */
final class Postgres implements AutoCloseable {
    private final Path programs;
    private final Path folder;
    private final int port;

    private Postgres(Path programs, Path folder, int port) {
        this.programs = programs;
        this.folder = folder;
        this.port = port;
    }

    /** The folder with PostgreSQL's programs: on the PATH, or where Debian has them. */
    static Optional<Path> programs() throws IOException {
        List<Path> folders = new ArrayList<>();
        Arrays.stream(System.getenv("PATH").split(":")).map(Path::of).forEach(folders::add);
        Path versions = Path.of("/usr/lib/postgresql");
        if (Files.isDirectory(versions)) {
            try (Stream<Path> all = Files.list(versions)) {
                all.map(version -> version.resolve("bin")).forEach(folders::add);
            }
        }
        return folders.stream()
                .filter(one -> Files.isExecutable(one.resolve("initdb")) && Files.isExecutable(one.resolve("psql")))
                .findFirst();
    }

    /** @param folder an empty one, which the user of the server can reach */
    static Postgres start(Path programs, Path folder) throws IOException {
        Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwxrwxrwx"));
        Postgres server = new Postgres(programs, folder, FreePort.find());
        server.run("initdb", "--no-sync", "--auth=trust", "--username=postgres", "--pgdata=data");
        String settings =
                "-c listen_addresses=127.0.0.1 -c unix_socket_directories= -c wal_level=logical -c port=" + server.port;
        server.run("pg_ctl", "start", "--pgdata=data", "--log=server.log", "-o", settings);
        return server;
    }

    int port() {
        return port;
    }

    void execute(String sql) throws IOException {
        run("psql", "--host=127.0.0.1", "--port=" + port, "--username=postgres", "--command=" + sql);
    }

    private void run(String program, String... arguments) throws IOException {
        List<String> command = new ArrayList<>();
        if (System.getProperty("user.name").equals("root")) { // PostgreSQL does not run as root
            command.addAll(List.of("setpriv", "--reuid=65534", "--regid=65534", "--clear-groups"));
        }
        command.add(programs.resolve(program).toString());
        command.addAll(List.of(arguments));
        Process process = new ProcessBuilder(command)
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (process.onExit().join().exitValue() != 0) {
            throw new IOException(command + " failed: " + output);
        }
    }

    @Override
    public void close() throws IOException {
        run("pg_ctl", "stop", "--pgdata=data", "--mode=immediate");
    }
}

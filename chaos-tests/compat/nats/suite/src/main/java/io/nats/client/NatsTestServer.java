package io.nats.client;

import io.holdfast.natssuite.ServerNeeds;
import io.holdfast.natssuite.SuiteRun;
import io.nats.NatsServerRunner;
import io.nats.client.utils.TestBase;
import java.io.Closeable;
import java.io.IOException;

/** Takes the place of the class with which the tests start nats-server. */
public class NatsTestServer extends NatsServerRunner implements AutoCloseable {
    private static final long PROCESS_START_MS = 250;

    private final int port;
    private Closeable running;

    public NatsTestServer(Builder builder) throws IOException {
        ServerNeeds needs = builder.needs();
        port = needs.port();
        running = SuiteRun.startServer(needs);
    }

    public NatsTestServer() throws IOException {
        this(builder());
    }

    public NatsTestServer(boolean debug) throws IOException {
        this(builder());
    }

    public NatsTestServer(boolean debug, boolean jetStream) throws IOException {
        this(builder());
    }

    /** testReconnectOnConnect relies on the time that the start of a process takes. */
    public NatsTestServer(int port, boolean debug) throws IOException {
        this(builder().port(port));
        TestBase.sleep(PROCESS_START_MS);
    }

    public NatsTestServer(int port, boolean debug, boolean jetStream) throws IOException {
        this(builder().port(port));
    }

    public NatsTestServer(String file, boolean debug) throws IOException {
        this(builder().configFilePath(file));
    }

    public NatsTestServer(String file, boolean debug, boolean jetStream) throws IOException {
        this(builder().configFilePath(file));
    }

    public NatsTestServer(String file, int port, boolean debug) throws IOException {
        this(builder().configFilePath(file).port(port));
    }

    public NatsTestServer(String file, String[] lines, int port, boolean debug) throws IOException {
        this(builder().configFilePath(file).configInserts(lines).port(port));
    }

    public NatsTestServer(String[] arguments, boolean debug) throws IOException {
        this(builder().customArgs(arguments));
    }

    public NatsTestServer(String[] arguments, int port, boolean debug) throws IOException {
        this(builder().customArgs(arguments).port(port));
    }

    public NatsTestServer(int port, boolean debug, boolean jetStream, String file, String[] lines, String[] arguments)
            throws IOException {
        this(builder().port(port).configFilePath(file).configInserts(lines).customArgs(arguments));
    }

    /** Has no effect: the servers write to the log of the suite. */
    public static void quiet() {}

    public static int nextPort() throws IOException {
        return ServerNeeds.freePort();
    }

    public int getPort() {
        return port;
    }

    public int getPort(String listener) {
        throw new UnsupportedOperationException("there is no listener " + listener);
    }

    public String getURI() {
        return getNatsLocalhostUri();
    }

    public String getNatsLocalhostUri() {
        return getNatsLocalhostUri(port);
    }

    public static String getNatsLocalhostUri(int port) {
        return getLocalhostUri("nats", port);
    }

    public String getLocalhostUri(String scheme) {
        return getLocalhostUri(scheme, port);
    }

    public static String getLocalhostUri(String scheme, int port) {
        return scheme + "://localhost:" + port;
    }

    public void shutdown() throws InterruptedException {
        close();
    }

    public void shutdown(boolean waits) throws InterruptedException {
        close();
    }

    @Override
    public synchronized void close() {
        try {
            if (running != null) {
                running.close();
                running = null;
            }
        } catch (IOException e) {
            throw new IllegalStateException("the server does not stop", e);
        }
    }
}

package io.holdfast.natssuite;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Map;

/**
 * Takes connections without TLS to a node that requires it, and shows no certificate to the node. It changes only the first line in each
 * direction: it hides {@code tls_required} from the client, and replaces a token by its API key, which a test cannot choose.
 */
final class TlsTunnel implements Closeable {
    private static final InetAddress HOST = InetAddress.getLoopbackAddress();

    private final ServerSocket listener;
    private final int nodePort;
    private final Map<String, String> keysByToken;

    TlsTunnel(int port, int nodePort, Map<String, String> keysByToken) throws IOException {
        this.listener = new ServerSocket(port, 0, HOST);
        this.nodePort = nodePort;
        this.keysByToken = keysByToken;
        inBackground(() -> {
            while (true) {
                Socket client = listener.accept();
                inBackground(() -> serve(client));
            }
        });
    }

    private void serve(Socket client) throws IOException {
        try (client;
                Socket plain = new Socket(HOST, nodePort)) {
            client.setTcpNoDelay(true);
            plain.setTcpNoDelay(true);
            String info = readLine(plain);
            Socket node =
                    SuiteCertificates.anonymous().getSocketFactory().createSocket(plain, "localhost", nodePort, true);
            inBackground(() -> {
                try {
                    copy(withKey(readLine(client)), client, node);
                } finally {
                    node.shutdownOutput();
                }
            });
            copy(info.replace(",\"tls_required\":true", ""), node, client);
        }
    }

    private String withKey(String connect) {
        String line = connect;
        for (Map.Entry<String, String> token : keysByToken.entrySet()) {
            line = line.replace(tokenField(token.getKey()), tokenField(token.getValue()));
        }
        return line;
    }

    private static String tokenField(String value) {
        return "\"auth_token\":\"" + value + "\"";
    }

    private static String readLine(Socket from) throws IOException {
        InputStream in = from.getInputStream();
        StringBuilder line = new StringBuilder();
        for (int next = in.read(); next != '\n'; next = in.read()) {
            if (next < 0) {
                throw new EOFException();
            }
            line.append((char) next);
        }
        return line + "\n";
    }

    private static void copy(String firstLine, Socket from, Socket to) throws IOException {
        to.getOutputStream().write(firstLine.getBytes(ISO_8859_1));
        from.getInputStream().transferTo(to.getOutputStream());
    }

    private static void inBackground(Task task) {
        Thread thread = new Thread(() -> {
            try {
                task.run();
            } catch (IOException closed) {
                // Each task ends when its socket is closed.
            }
        });
        thread.setDaemon(true);
        thread.start();
    }

    private interface Task {
        void run() throws IOException;
    }

    /** Open connections end with the node. */
    @Override
    public void close() throws IOException {
        listener.close();
    }
}

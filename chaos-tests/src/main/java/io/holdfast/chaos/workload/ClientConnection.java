package io.holdfast.chaos.workload;

import com.google.common.net.HostAndPort;
import java.io.BufferedInputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.time.Duration;
import javax.net.ssl.SSLSocketFactory;

/** A connection that can change to TLS, and look at its next byte. One thread uses it. */
final class ClientConnection implements Closeable {
    private final HostAndPort node;
    private final int timeoutMs;
    private final Socket plain = new Socket();
    private Socket socket = plain;
    private InputStream in;

    interface Handshake {
        void make() throws IOException;
    }

    ClientConnection(String address, Duration timeout) throws IOException {
        node = HostAndPort.fromString(address);
        timeoutMs = (int) timeout.toMillis();
        try {
            socket.connect(new InetSocketAddress(node.getHost(), node.getPort()), timeoutMs);
            socket.setSoTimeout(timeoutMs);
            socket.setTcpNoDelay(true);
            in = new BufferedInputStream(socket.getInputStream());
        } catch (IOException e) {
            socket.close();
            throw e;
        }
    }

    /** Closes the connection if the handshake fails. */
    void begin(Handshake handshake) throws IOException {
        try {
            handshake.make();
        } catch (IOException e) {
            close();
            throw e;
        }
    }

    void startTls(SSLSocketFactory tls) throws IOException {
        socket = tls.createSocket(plain, node.getHost(), node.getPort(), true);
        in = new BufferedInputStream(socket.getInputStream());
    }

    InputStream in() {
        return in;
    }

    void write(byte[] bytes) throws IOException {
        socket.getOutputStream().write(bytes);
    }

    /** Like {@link InputStream#read(byte[])}, with a timeout of its own. */
    int read(byte[] buffer, int waitMs) throws IOException {
        socket.setSoTimeout(waitMs);
        try {
            return in.read(buffer);
        } finally {
            socket.setSoTimeout(timeoutMs);
        }
    }

    /** The next byte, or -1 if none has arrived. With TLS, only a read can tell. */
    int peek() throws IOException {
        byte[] next = new byte[1];
        try {
            in.mark(1);
            int count = read(next, 1);
            in.reset();
            return count < 0 ? -1 : Byte.toUnsignedInt(next[0]);
        } catch (SocketTimeoutException e) {
            return -1;
        }
    }

    /** Without the goodbye of TLS, which can wait for a node that is down. */
    @Override
    public void close() throws IOException {
        plain.close();
    }
}

package io.holdfast.node.peer;

import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.util.function.BooleanSupplier;

/** Checks whether a process listens on a port. */
public final class PortWatch {
    private static final int CONNECT_MS = 200;
    private static final int LOOKS = 20;
    private static final long BETWEEN_MS = 25;

    private PortWatch() {}

    /**
     * Whether no process listens on the port. Repeats the check for up to half a second, because the kernel closes the sockets of an ended
     * process one after the other, possibly connections before the port. Blocks.
     *
     * @param isBack returns true if the check is no longer needed
     */
    public static boolean isDeserted(InetSocketAddress target, BooleanSupplier isBack) {
        for (int look = 0; look < LOOKS && !isBack.getAsBoolean(); look++) {
            try (Socket socket = new Socket(Proxy.NO_PROXY)) {
                socket.connect(target, CONNECT_MS);
            } catch (ConnectException e) {
                return true;
            } catch (IOException e) {
                return false; // no answer: the node is disconnected or overloaded
            }
            try {
                Thread.sleep(BETWEEN_MS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return false;
            }
        }
        return false;
    }
}

package io.holdfast.chaos;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.hash.Hashing;
import com.google.common.net.HostAndPort;
import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.net.SocketException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import tools.jackson.databind.ObjectMapper;

/** A connection that sends bytes to a server of NATS, and describes the answers without the parts that differ from run to run. */
final class NatsWire implements AutoCloseable {
    private static final List<String> IDENTITY =
            List.of("server_id", "server_name", "cluster", "version", "go", "git_commit", "port", "client_id");
    private static final Pattern PING = Pattern.compile("(?im)^ping");
    private static final int SHOWN_BYTES_MAX = 200;

    private final Socket socket;
    private final InputStream in;

    /** @param sid of a message; empty for other frames */
    private record Frame(String text, String sid) {}

    NatsWire(String address) throws IOException {
        HostAndPort server = HostAndPort.fromString(address);
        socket = new Socket(server.getHost(), server.getPort());
        socket.setSoTimeout((int) RunningCluster.PATIENCE.toMillis());
        in = new BufferedInputStream(socket.getInputStream());
    }

    /** Sends the text and a PING. Returns what arrives before the PONG; the last element is "closed" if the server closes instead. */
    List<String> exchange(String text) throws IOException {
        if (socket.isClosed()) {
            return List.of();
        }
        List<Frame> frames = new ArrayList<>();
        try {
            socket.getOutputStream().write((text + "PING\r\n").getBytes(UTF_8));
            long ownPongs = PING.matcher(text).results().count();
            for (String line = readLine(); !line.equals("PONG\r\n") || ownPongs-- > 0; line = readLine()) {
                if (!line.equals(
                        "PING\r\n")) { // nats-server measures the round trip when a connection is two seconds old
                    frames.add(readFrame(line));
                }
            }
        } catch (EOFException | SocketException e) {
            socket.close();
            frames.add(new Frame("closed", ""));
        }
        sortMessages(frames);
        return frames.stream().map(Frame::text).toList();
    }

    private String readLine() throws IOException {
        StringBuilder line = new StringBuilder();
        for (int next = in.read(); next >= 0; next = in.read()) {
            line.append((char) next);
            if (next == '\n') {
                return line.toString();
            }
        }
        throw new EOFException();
    }

    private Frame readFrame(String line) throws IOException {
        String[] words = line.trim().split(" ");
        if (words[0].equals("INFO")) {
            Map<?, ?> info = new ObjectMapper().readValue(line.substring(words[0].length()), TreeMap.class);
            IDENTITY.forEach(info::remove);
            return new Frame("INFO " + info, "");
        }
        if (!words[0].endsWith("MSG")) {
            return new Frame(show(line), "");
        }
        byte[] body = in.readNBytes(Integer.parseInt(words[words.length - 1]) + 2);
        // Any member of a queue group may get the message.
        String anyMember = line.replaceFirst("~[0-9]+ ", "~ ");
        return new Frame(
                show(anyMember + new String(body, ISO_8859_1)), anyMember.split(" ")[2]);
    }

    private static String show(String bytes) {
        String text = new String(bytes.getBytes(ISO_8859_1), UTF_8);
        String shown = text.length() <= SHOWN_BYTES_MAX
                ? text
                : text.substring(0, 30) + "..." + Hashing.crc32().hashString(bytes, ISO_8859_1);
        return shown.replaceFirst("\r\n\\z", "").replace("\r\n", "|");
    }

    /** A message reaches the subscriptions of one connection in any order. Those of one subscription keep their order. */
    private static void sortMessages(List<Frame> frames) {
        int start = 0;
        for (int end = 0; end <= frames.size(); end++) {
            if (end == frames.size() || frames.get(end).sid.isEmpty()) {
                frames.subList(start, end).sort(Comparator.comparing(Frame::sid));
                start = end + 1;
            }
        }
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}

package io.holdfast.record;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.hash.Hashing;
import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The names that declared queues and exchanges have among topics and permissions.
 *
 * <p>A queue's topic has the queue's name. Each byte that a topic's name cannot have is {@code _-} and two hexadecimal digits, and so is a
 * character that would make the name ambiguous or reserved. Outside the namespace "/", {@code _ns.NAMESPACE.} comes first. No two queues share
 * a topic, and a prefix of a queue's name gives a prefix of its topic.
 */
public final class DeclaredNames {
    /** The namespace that always exists. */
    public static final String ROOT = "/";

    /** The queue group of each logged queue. */
    public static final String GROUP = "declared";

    /** As in AMQP. */
    public static final int QUEUE_BYTES_MAX = 255;

    /** Leaves room for the name of the dead-letter topic. */
    private static final int TOPIC_CHARACTERS_MAX =
            TopicNames.CHARACTERS_MAX - DeadLetterTopics.name("", GROUP).length();

    /** The limit for the name of a group. */
    private static final int JETSTREAM_CHARACTERS_MAX = 100;

    private static final String ESCAPE = "_-";
    /** No text in UTF-8 has this byte. */
    private static final String DIGEST = ESCAPE + "FF";

    private static final int DIGEST_CHARACTERS = 32;
    private static final String NAMESPACE = "_ns.";
    private static final Pattern RESERVED =
            Pattern.compile("\\.\\.?|__consumer-groups|(__holdfast|_ns\\.).*", Pattern.DOTALL);
    private static final Pattern ESCAPED_ASCII = Pattern.compile(ESCAPE + "([0-7][0-9A-F])");
    private static final Pattern ESCAPED_BYTES = Pattern.compile("(?:" + ESCAPE + "[0-9A-F]{2})++");

    /** A digest, with the escape before it if that is incomplete. */
    private static final Pattern CUT_END =
            Pattern.compile("(?:" + ESCAPE + "[0-9A-F]?)?" + DIGEST + "[0-9a-f]{" + DIGEST_CHARACTERS + "}");

    private static final HexFormat HEX = HexFormat.of().withUpperCase();

    private DeclaredNames() {}

    /** Clients write the namespace "/" in several ways, depending on how they read the path of their URL. */
    public static String namespace(String given) {
        return given.isEmpty() || given.equals("//") ? ROOT : given;
    }

    /** The topic of a logged queue. The permissions on this name apply to a temporary queue too. A name that is too long ends with a digest. */
    public static String topic(String namespace, String queue) {
        String whole = namespace.equals(ROOT)
                ? escaped(queue, true, RESERVED.matcher(queue).matches())
                : NAMESPACE + escaped(namespace, false, false) + "." + escaped(queue, true, false);
        return shortened(whole, TOPIC_CHARACTERS_MAX);
    }

    /** The topic of a stream of JetStream, or the queue group of its consumer. */
    public static String ofJetStream(String name) {
        return shortened(escaped(name, true, RESERVED.matcher(name).matches()), JETSTREAM_CHARACTERS_MAX);
    }

    /** The name of a queue that stands for something with names of any length. One that is too long ends with a digest. */
    public static String fitting(String whole) {
        if (whole.getBytes(UTF_8).length <= QUEUE_BYTES_MAX) {
            return whole;
        }
        String name = Truncation.cut(whole, QUEUE_BYTES_MAX);
        while (name.getBytes(UTF_8).length > QUEUE_BYTES_MAX - DIGEST.length() - DIGEST_CHARACTERS) {
            name = Truncation.cut(name, name.length() - 1);
        }
        return name + digest(whole);
    }

    private static String digest(String whole) {
        return DIGEST + Hashing.sha256().hashString(whole, UTF_8).toString().substring(0, DIGEST_CHARACTERS);
    }

    private static String shortened(String whole, int charactersMax) {
        if (whole.length() <= charactersMax) {
            return whole;
        }
        return whole.substring(0, charactersMax - DIGEST.length() - DIGEST_CHARACTERS) + digest(whole);
    }

    /** The name of a queue, with its namespace. */
    public record QueueAddress(String namespace, String name) {}

    /** Reverses {@link #topic}, unless the topic ends with a digest. */
    public static QueueAddress queue(String topic) {
        int dot = topic.startsWith(NAMESPACE) ? topic.indexOf('.', NAMESPACE.length()) : -1;
        return dot < 0
                ? new QueueAddress(ROOT, unescaped(topic))
                : new QueueAddress(
                        unescaped(topic.substring(NAMESPACE.length(), dot)), unescaped(topic.substring(dot + 1)));
    }

    /** Like {@link #queue}, but for people. An ellipsis stands for the part of a long name that only a digest has. */
    public static QueueAddress readable(String stored) {
        return queue(stored.contains(DIGEST) ? CUT_END.matcher(stored).replaceAll("…") : stored);
    }

    private static String unescaped(String name) {
        if (!name.contains(ESCAPE)) {
            return name;
        }
        return ESCAPED_BYTES
                .matcher(name)
                .replaceAll(found -> Matcher.quoteReplacement(
                        new String(HEX.parseHex(found.group().replace(ESCAPE, "")), UTF_8)));
    }

    /** The resource of a permission on topics that stands for a queue, or for all whose names begin with what comes before a final *. */
    public static String topics(String namespace, String pattern) {
        return pattern.endsWith("*")
                ? topic(namespace, pattern.substring(0, pattern.length() - 1)) + "*"
                : topic(namespace, pattern);
    }

    /** The resource of a permission on an exchange. That of a queue has the same form. */
    public static String exchange(String namespace, String exchange) {
        return (namespace.equals(ROOT) ? "" : namespace.replace("%", "%25").replace("/", "%2F")) + "/" + exchange;
    }

    /** Reverses {@link #exchange}; null if the resource names no namespace. */
    public static @Nullable QueueAddress address(String resource) {
        int slash = resource.indexOf('/');
        return slash < 0
                ? null
                : new QueueAddress(
                        namespace(
                                resource.substring(0, slash).replace("%2F", "/").replace("%25", "%")),
                        resource.substring(slash + 1));
    }

    static String escaped(String name, boolean keepsDots, boolean isReserved) {
        byte[] bytes = name.getBytes(UTF_8);
        StringBuilder text = new StringBuilder(bytes.length);
        for (int i = 0; i < bytes.length; i++) {
            boolean isPlain = bytes[i] == '.' ? keepsDots : isPlain(bytes[i]) && !looksEscaped(bytes, i);
            if (isPlain && !(isReserved && i == 0)) {
                text.append((char) bytes[i]);
            } else {
                HEX.toHexDigits(text.append(ESCAPE), bytes[i]);
            }
        }
        return text.toString();
    }

    static String unescapedAscii(String name) {
        return ESCAPED_ASCII
                .matcher(name)
                .replaceAll(
                        found -> Matcher.quoteReplacement(Character.toString(HexFormat.fromHexDigits(found.group(1)))));
    }

    private static boolean isPlain(byte one) {
        return isHex(one) || (one >= 'a' && one <= 'z') || (one >= 'A' && one <= 'Z') || one == '_' || one == '-';
    }

    private static boolean looksEscaped(byte[] bytes, int at) {
        return at + 3 < bytes.length
                && bytes[at] == '_'
                && bytes[at + 1] == '-'
                && isHex(bytes[at + 2])
                && isHex(bytes[at + 3]);
    }

    private static boolean isHex(byte one) {
        return (one >= '0' && one <= '9') || (one >= 'A' && one <= 'F');
    }
}

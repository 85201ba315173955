package histories;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import org.apache.rocketmq.client.consumer.MessageSelector;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageClientIDSetter;
import org.apache.rocketmq.common.message.MessageExt;

/** Makes random messages and filters, and describes messages in words that do not depend on the time or the server's address. */
final class Messages {
    private static final List<String> TAGS = List.of("Aa", "BB", "paid", "sent");
    private static final List<String> NAMES = List.of("price", "size", "like", "escape", "JMSType");
    private static final List<String> VALUES =
            List.of("2", "7", "10.50", "-4", "+7", "3000000000", "1e2", "true", "red");
    private static final List<String> NUMBERS = List.of("3", "7", "-5", "3.0", "10.5", "2147483648");
    /** The page of the protocol lists them among the differences. */
    private static final Set<String> DIFFERENT = Set.of(
            "WAIT",
            "REAL_TOPIC",
            "REAL_QID",
            "MSG_REGION",
            "TRACE_ON",
            "TIMER_ENQUEUE_MS",
            "TIMER_DEQUEUE_MS",
            "TRANSACTION_CHECK_TIMES",
            "__transactionId__",
            "CLUSTER");
    /** Only their presence is compared. */
    private static final Set<String> VARYING =
            Set.of("UNIQ_KEY", "TIMER_OUT_MS", "ORIGIN_MESSAGE_ID", "MIN_OFFSET", "MAX_OFFSET");

    private final Random random;
    private final Map<String, Integer> numbersOfIds = new HashMap<>();
    private int bodies;

    Messages(Random random) {
        this.random = random;
    }

    <T> T any(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    Message create(String topic) {
        Message message = new Message(topic, any(TAGS), "key" + random.nextInt(3), body());
        message.setFlag(random.nextInt(3));
        NAMES.stream()
                .filter(name -> random.nextInt(4) > 0)
                .forEach(name -> message.putUserProperty(name, any(VALUES)));
        return message;
    }

    /** The client compresses a long one. */
    private byte[] body() {
        return ("m" + ++bodies + (random.nextInt(8) == 0 ? " ".repeat(5_000) : "")).getBytes(UTF_8);
    }

    /** A new object, or one of the pool with at most one change. */
    Message createOrReuse(List<Message> pool, String topic) {
        if (pool.isEmpty() || random.nextInt(3) == 0) {
            pool.add(create(topic));
        }
        Message message = pool.get(random.nextBoolean() ? pool.size() - 1 : random.nextInt(pool.size()));
        message.setTopic(topic);
        switch (random.nextInt(5)) {
            case 0 -> message.setBody(body());
            case 1 -> message.setTags(any(TAGS));
            case 2 -> message.putUserProperty(any(NAMES), any(VALUES));
            default -> {}
        }
        return message;
    }

    MessageSelector filter() {
        return random.nextInt(4) == 0
                ? MessageSelector.byTag(any(TAGS) + " || " + any(TAGS))
                : MessageSelector.bySql(condition(2));
    }

    private String condition(int depth) {
        String name = any(NAMES);
        return switch (random.nextInt(depth == 0 ? 8 : 11)) {
            case 0, 1, 2 -> name + any(List.of(" > ", " <= ", " = ", " <> ")) + any(NUMBERS);
            case 3 -> name + any(List.of(" = ", " <> ", " < ")) + any(NAMES);
            case 4 ->
                name
                        + any(List.of(
                                " IS NULL",
                                " IS NOT NULL",
                                " = TRUE",
                                " BETWEEN 3 AND 20",
                                " NOT BETWEEN 2.5 AND 8",
                                ""));
            case 5 -> name + any(List.of(" IN ('", " NOT IN ('")) + any(VALUES) + "', '" + any(VALUES) + "')";
            case 6 ->
                name + any(List.of(" = '", " CONTAINS '", " NOT STARTSWITH '", " ENDSWITH '")) + any(VALUES) + "'";
            case 7 -> "TAGS = '" + any(TAGS) + "'";
            case 8 -> "NOT (" + condition(depth - 1) + ")";
            default -> "(" + condition(depth - 1) + any(List.of(" AND ", " OR ")) + condition(depth - 1) + ")";
        };
    }

    /** Gives the id of a sent message a number, so that descriptions show which messages share an id. */
    void sent(Message message) {
        numbersOfIds.putIfAbsent(MessageClientIDSetter.getUniqID(message), numbersOfIds.size());
    }

    static String text(Message message) {
        return new String(message.getBody(), UTF_8).trim();
    }

    List<String> describe(List<MessageExt> messages) {
        List<String> lines = new ArrayList<>();
        for (MessageExt message : messages) {
            Map<String, String> properties = new TreeMap<>(message.getProperties());
            properties.keySet().removeAll(DIFFERENT);
            properties.replaceAll((name, value) -> VARYING.contains(name) ? "" : value);
            lines.add(text(message) + " bytes=" + message.getBody().length + " id="
                    + numbersOfIds.get(message.getMsgId()) + " flag=" + message.getFlag() + " retries="
                    + message.getReconsumeTimes() + " " + properties);
        }
        return lines;
    }
}

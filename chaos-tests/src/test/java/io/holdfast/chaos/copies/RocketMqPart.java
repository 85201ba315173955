package io.holdfast.chaos.copies;

import static io.holdfast.chaos.RunningCluster.PATIENCE;
import static io.holdfast.chaos.RunningCluster.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.chaos.workload.RocketMqSocket;
import io.holdfast.chaos.workload.RocketMqSocket.Request;
import io.holdfast.chaos.workload.RocketMqSocket.Response;
import io.holdfast.client.TopicPartition;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.apache.rocketmq.client.producer.LocalTransactionState;
import org.apache.rocketmq.client.producer.TransactionListener;
import org.apache.rocketmq.client.producer.TransactionMQProducer;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageExt;

/** The offset, retries and dead letters of a group of RocketMQ, and half messages. */
final class RocketMqPart implements Part {
    private static final String JOBS = "rocket-jobs";
    private static final String ORDERS = "rocket-orders";
    private static final String WORKERS = "rocket-workers";
    private static final String SHOPS = "rocket-shops";
    private static final int SEND_BACK = 36;
    private static final int DECIDE = 37;
    private static final int COMMIT = 8;
    private static final int TWO_HOURS = 18;
    private static final int NO_RETRY = -1;

    private final List<String> retries = new ArrayList<>();
    private final List<String> deadLetters = new ArrayList<>();
    private final List<String> orders = new ArrayList<>();
    private final List<Request> lateCommits = new ArrayList<>();

    /** The gateway stores nothing of its own. */
    @Override
    public Set<String> components() {
        return Set.of();
    }

    @Override
    public int weight() {
        return 3;
    }

    @Override
    public void change(Step step) throws IOException {
        step.say("fail two messages of RocketMQ, and send a half message");
        if (orders.isEmpty()) {
            List.of(JOBS, ORDERS).forEach(topic -> step.source().run("topic create " + topic + " --partitions 1"));
        }
        try (RocketMqSocket socket = connect(step.source())) {
            retries.add(sendBack(socket, step.unique("retried"), TWO_HOURS));
            deadLetters.add(sendBack(socket, step.unique("dead"), NO_RETRY));
            String order = step.unique("order");
            Request commit = prepare(socket, order);
            orders.add(order);
            if (step.oneIn(3)) {
                socket.ask(commit).confirmed();
            } else if (step.oneIn(2)) {
                lateCommits.add(commit);
            }
        }
    }

    private static RocketMqSocket connect(Site site) throws IOException {
        return new RocketMqSocket(site.cluster().rocketMqAddress(Site.ENTRY_NODE), PATIENCE);
    }

    private static String sendBack(RocketMqSocket socket, String body, int level) throws IOException {
        Response sent = socket.ask(Request.send(JOBS, 0, body)).confirmed();
        socket.ask(new Request(SEND_BACK, Map.of("group", WORKERS), "")
                        .with("originTopic", JOBS)
                        .with("offset", position(sent))
                        .with("delayLevel", level))
                .confirmed();
        socket.ask(Request.commit(JOBS, WORKERS, 0, offset(sent) + 1)).confirmed();
        return body;
    }

    /** Returns its commit. */
    private static Request prepare(RocketMqSocket socket, String order) throws IOException {
        Response sent = socket.ask(Request.send(ORDERS, 0, order)
                        .with("properties", "TRAN_MSG\1true\2PGROUP\1" + SHOPS + "\2UNIQ_KEY\1" + order))
                .confirmed();
        return new Request(DECIDE, Map.of("msgId", order, "producerGroup", SHOPS), "")
                .with("commitLogOffset", position(sent))
                .with("tranStateTableOffset", offset(sent))
                .with("commitOrRollback", COMMIT);
    }

    private static long position(Response sent) {
        String id = sent.fields().required("msgId").asString();
        return HexFormat.fromHexDigitsToLong(id.substring(id.length() - 2 * Long.BYTES));
    }

    private static long offset(Response sent) {
        return sent.fields().required("queueOffset").asLong();
    }

    /** After {@link SchedulePart}, all retries are due. */
    @Override
    public void use(Site copy) throws Exception {
        if (orders.isEmpty()) {
            return;
        }
        try (RocketMqSocket socket = connect(copy)) {
            assertThat(copy.withoutSkip(TopicPartition.of(JOBS, 0), socket.committed(JOBS, WORKERS, 0)))
                    .isEqualTo(2L * retries.size());
            assertThat(bodies(socket, "%DLQ%" + WORKERS)).isEqualTo(deadLetters);
            await(
                    "the retries",
                    PATIENCE,
                    () -> bodies(socket, "%RETRY%" + WORKERS).size() >= retries.size());
            assertThat(bodies(socket, "%RETRY%" + WORKERS)).isEqualTo(retries);
            for (Request commit : lateCommits) {
                socket.ask(commit); // it fails if the topic has another id in the copy
            }
            answerQuestions(copy);
            assertThat(bodies(socket, ORDERS)).containsExactlyInAnyOrderElementsOf(orders);
        }
    }

    private static List<String> bodies(RocketMqSocket socket, String topic) {
        List<String> bodies = new ArrayList<>();
        try {
            for (long offset = 0; ; ) {
                RocketMqSocket.Pulled pulled = socket.pull(topic, WORKERS, 0, offset, Duration.ZERO);
                bodies.addAll(pulled.bodies());
                if (pulled.nextOffset() == offset) {
                    return bodies;
                }
                offset = pulled.nextOffset();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void answerQuestions(Site copy) throws Exception {
        TransactionMQProducer shop = new TransactionMQProducer(SHOPS);
        shop.setNamesrvAddr(copy.cluster().rocketMqAddress(Site.ENTRY_NODE));
        shop.setInstanceName(UUID.randomUUID().toString());
        shop.setSendMsgTimeout((int) PATIENCE.toMillis());
        shop.setMqClientApiTimeout((int) PATIENCE.toMillis());
        shop.setTransactionListener(new TransactionListener() {
            @Override
            public LocalTransactionState executeLocalTransaction(Message message, Object argument) {
                return LocalTransactionState.UNKNOW;
            }

            @Override
            public LocalTransactionState checkLocalTransaction(MessageExt message) {
                return LocalTransactionState.COMMIT_MESSAGE;
            }
        });
        shop.start();
        try {
            shop.sendMessageInTransaction(new Message(ORDERS, "new".getBytes(UTF_8)), "");
            orders.add("new");
            PreparedPart.awaitAnswers(copy, ORDERS);
        } finally {
            shop.shutdown();
        }
    }
}

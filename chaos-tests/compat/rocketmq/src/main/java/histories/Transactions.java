package histories;

import static org.apache.rocketmq.client.producer.LocalTransactionState.COMMIT_MESSAGE;
import static org.apache.rocketmq.client.producer.LocalTransactionState.UNKNOW;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.rocketmq.client.exception.MQClientException;
import org.apache.rocketmq.client.producer.LocalTransactionState;
import org.apache.rocketmq.client.producer.TransactionListener;
import org.apache.rocketmq.client.producer.TransactionMQProducer;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageExt;

/** Sends half messages, and decides each exactly once: RocketMQ would deliver a second commit too. */
final class Transactions implements TransactionListener {
    private static final String QUESTION = "question";

    private final TransactionMQProducer producer;
    private final Map<String, LocalTransactionState> open = new ConcurrentHashMap<>();
    private volatile boolean answers;
    private int commits;
    private int laterCommits;

    Transactions(String group) throws MQClientException {
        producer = new TransactionMQProducer(group);
        producer.setTransactionListener(this);
        Clients.started(producer);
    }

    /** @param waits whether only a question of the server decides it */
    Object send(Message message, LocalTransactionState outcome, boolean waits) throws MQClientException {
        message.getProperties().remove(QUESTION);
        if (waits) {
            String question = Integer.toString(open.size());
            message.putUserProperty(QUESTION, question);
            message.setFlag(0); // RocketMQ loses the flag of a message that it asks about
            open.put(question, outcome);
            laterCommits += outcome == COMMIT_MESSAGE ? 1 : 0;
        } else {
            commits += outcome == COMMIT_MESSAGE ? 1 : 0;
        }
        return producer.sendMessageInTransaction(message, waits ? UNKNOW : outcome)
                .getSendStatus();
    }

    /** Call it after the last restart, which could lose an answer. */
    void answerQuestions() {
        answers = true;
    }

    int commits() {
        return commits + (answers ? laterCommits : 0);
    }

    boolean areDecided() {
        return !answers || open.isEmpty();
    }

    /** Until the producer has a route again. */
    boolean reaches(String topic) {
        var client = producer.getDefaultMQProducerImpl().getMqClientFactory();
        client.updateTopicRouteInfoFromNameServer(topic);
        return client.sendHeartbeatToAllBrokerWithLock();
    }

    @Override
    public LocalTransactionState executeLocalTransaction(Message message, Object outcome) {
        return (LocalTransactionState) outcome;
    }

    @Override
    public LocalTransactionState checkLocalTransaction(MessageExt message) {
        String question = message.getUserProperty(QUESTION);
        LocalTransactionState outcome = answers && question != null ? open.remove(question) : null;
        return outcome == null ? UNKNOW : outcome;
    }
}

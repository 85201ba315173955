package io.holdfast.chaos.workload;

import io.holdfast.chaos.environment.Environment;
import java.util.Optional;
import java.util.function.LongPredicate;
import java.util.function.Supplier;
import org.apache.rocketmq.client.exception.MQClientException;
import org.apache.rocketmq.client.producer.LocalTransactionState;
import org.apache.rocketmq.client.producer.TransactionListener;
import org.apache.rocketmq.client.producer.TransactionMQProducer;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageExt;

/** RocketMQ's transactional producer, with its default settings. One thread sends. */
final class RocketMqPreparingProducer implements PreparingProducer, TransactionListener {
    private final String topic;
    private final LongPredicate isCommitted;
    private final TransactionMQProducer producer;
    private Supplier<Optional<Boolean>> transaction = Optional::empty;

    RocketMqPreparingProducer(Environment environment, String topic, LongPredicate isCommitted) {
        this.topic = topic;
        this.isCommitted = isCommitted;
        producer = new TransactionMQProducer(topic);
        producer.setNamesrvAddr(RocketMqWorkload.nameServers(environment));
        producer.setTransactionListener(this);
        try {
            producer.start();
        } catch (MQClientException e) {
            throw new IllegalStateException("cannot start RocketMQ's producer", e);
        }
    }

    @Override
    public void send(long value, Supplier<Optional<Boolean>> transaction) throws MQClientException {
        this.transaction = transaction;
        producer.sendMessageInTransaction(RocketMqWorkload.message(topic, value), null);
    }

    @Override
    public LocalTransactionState executeLocalTransaction(Message message, Object unused) {
        return transaction.get().map(RocketMqPreparingProducer::state).orElse(LocalTransactionState.UNKNOW);
    }

    @Override
    public LocalTransactionState checkLocalTransaction(MessageExt message) {
        return state(isCommitted.test(Workload.number(message.getBody())));
    }

    private static LocalTransactionState state(boolean commits) {
        return commits ? LocalTransactionState.COMMIT_MESSAGE : LocalTransactionState.ROLLBACK_MESSAGE;
    }

    @Override
    public void close() {
        producer.shutdown();
    }
}

package programs;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import org.apache.rocketmq.client.consumer.DefaultMQPullConsumer;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.listener.ConsumeConcurrentlyStatus;
import org.apache.rocketmq.client.consumer.listener.ConsumeOrderlyStatus;
import org.apache.rocketmq.client.consumer.listener.MessageListenerConcurrently;
import org.apache.rocketmq.client.consumer.listener.MessageListenerOrderly;
import org.apache.rocketmq.client.exception.MQClientException;
import org.apache.rocketmq.client.impl.MQAdminImpl;
import org.apache.rocketmq.client.impl.MQClientManager;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.client.producer.LocalTransactionState;
import org.apache.rocketmq.client.producer.TransactionListener;
import org.apache.rocketmq.client.producer.TransactionMQProducer;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.common.message.MessageQueue;

/** The topic of one case, and clients with default settings for it. The source fits the clients 4.9 and 5. */
public record Topic(String name) {
    public static final String ADDRESS = "127.0.0.1:9876";
    static final DefaultMQProducer PRODUCER = started(new DefaultMQProducer("producers"));
    private static final MQAdminImpl ADMIN = MQClientManager.getInstance()
            .getOrCreateMQClientInstance(started(new DefaultMQProducer("operators")))
            .getMQAdminImpl();

    private static <T extends DefaultMQProducer> T started(T producer) {
        producer.setNamesrvAddr(ADDRESS);
        try {
            producer.start();
        } catch (MQClientException e) {
            throw new IllegalStateException(e);
        }
        return producer;
    }

    static String text(Message message) {
        return new String(message.getBody(), UTF_8);
    }

    /** Returns the queues when each answers. Topics are created one at a time, as an operator would. */
    public List<MessageQueue> create(int queues) throws Exception {
        synchronized (ADMIN) {
            Inbox.await(() -> {
                try {
                    ADMIN.createTopic("TBW102", name, queues);
                    for (MessageQueue queue : queues()) {
                        ADMIN.maxOffset(queue);
                    }
                    return true;
                } catch (MQClientException e) { // a timeout, or the name server does not know the topic yet
                    e.printStackTrace();
                    return false;
                }
            });
            return queues();
        }
    }

    /** As consumers see them. */
    List<MessageQueue> queues() throws MQClientException {
        return ADMIN.fetchSubscribeMessageQueues(name).stream().sorted().toList();
    }

    /** The text is the body and the tag. */
    Message message(String text) {
        return new Message(name, text, text.getBytes(UTF_8));
    }

    void send(String... texts) throws Exception {
        for (String text : texts) {
            PRODUCER.send(message(text));
        }
    }

    String group() {
        return name.replace("%", "") + "-group";
    }

    DefaultMQPushConsumer consumer(String tags) throws MQClientException {
        DefaultMQPushConsumer consumer = new DefaultMQPushConsumer(group());
        consumer.setNamesrvAddr(ADDRESS);
        consumer.subscribe(name, tags);
        return consumer;
    }

    /** Has an instance name, because it stands for a process of its own. */
    DefaultMQPushConsumer broadcastConsumer(String instance) throws MQClientException {
        DefaultMQPushConsumer consumer = consumer("*");
        consumer.setInstanceName(name + instance);
        // The package of this enum depends on the version.
        consumer.setMessageModel(Enum.valueOf(consumer.getMessageModel().getDeclaringClass(), "BROADCASTING"));
        return consumer;
    }

    DefaultMQPullConsumer pullConsumer() throws MQClientException {
        DefaultMQPullConsumer consumer = new DefaultMQPullConsumer(group());
        consumer.setNamesrvAddr(ADDRESS);
        consumer.start();
        return consumer;
    }

    Inbox<String> receive() throws MQClientException {
        return receive(consumer("*"), Topic::text);
    }

    static <T> Inbox<T> receive(DefaultMQPushConsumer consumer, Function<MessageExt, T> view) throws MQClientException {
        return receive(consumer, view, message -> true);
    }

    static <T> Inbox<T> receive(
            DefaultMQPushConsumer consumer, Function<MessageExt, T> view, Predicate<MessageExt> succeeds)
            throws MQClientException {
        Inbox<T> inbox = new Inbox<>();
        consumer.registerMessageListener((MessageListenerConcurrently) (messages, context) -> {
            inbox.add(view.apply(messages.get(0)));
            return succeeds.test(messages.get(0))
                    ? ConsumeConcurrentlyStatus.CONSUME_SUCCESS
                    : ConsumeConcurrentlyStatus.RECONSUME_LATER;
        });
        consumer.start();
        return inbox;
    }

    static Inbox<String> receiveInOrder(DefaultMQPushConsumer consumer, Predicate<MessageExt> succeeds)
            throws MQClientException {
        Inbox<String> inbox = new Inbox<>();
        consumer.registerMessageListener((MessageListenerOrderly) (messages, context) -> {
            inbox.add(text(messages.get(0)));
            return succeeds.test(messages.get(0))
                    ? ConsumeOrderlyStatus.SUCCESS
                    : ConsumeOrderlyStatus.SUSPEND_CURRENT_QUEUE_A_MOMENT;
        });
        consumer.start();
        return inbox;
    }

    /** The argument of {@code sendMessageInTransaction} is the outcome of the local transaction. */
    TransactionMQProducer transactionalProducer(Function<MessageExt, LocalTransactionState> check) {
        TransactionMQProducer producer = new TransactionMQProducer(name + "-producers");
        producer.setTransactionListener(new TransactionListener() {
            @Override
            public LocalTransactionState executeLocalTransaction(Message message, Object outcome) {
                return (LocalTransactionState) outcome;
            }

            @Override
            public LocalTransactionState checkLocalTransaction(MessageExt message) {
                return check.apply(message);
            }
        });
        return started(producer);
    }
}

package starter;

import java.util.List;
import java.util.stream.Stream;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.spring.annotation.ConsumeMode;
import org.apache.rocketmq.spring.annotation.MessageModel;
import org.apache.rocketmq.spring.annotation.RocketMQMessageListener;
import org.apache.rocketmq.spring.annotation.RocketMQTransactionListener;
import org.apache.rocketmq.spring.annotation.SelectorType;
import org.apache.rocketmq.spring.core.RocketMQListener;
import org.apache.rocketmq.spring.core.RocketMQLocalTransactionListener;
import org.apache.rocketmq.spring.core.RocketMQLocalTransactionState;
import org.apache.rocketmq.spring.core.RocketMQReplyListener;
import org.apache.rocketmq.spring.core.RocketMQTemplate;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.ApplicationContext;
import org.springframework.messaging.Message;
import org.springframework.messaging.support.MessageBuilder;
import org.springframework.stereotype.Component;
import programs.Cases;
import programs.Inbox;
import programs.Topic;

/** An application with Spring's starter. Its only settings are the address and the name of its producers' group. */
@SpringBootApplication
public class Shop {
    public record Order(int id, String item) {}

    public static void main(String[] arguments) throws Exception {
        Thread.currentThread().setUncaughtExceptionHandler((thread, failure) -> {
            failure.printStackTrace();
            Runtime.getRuntime().halt(1); // the clients' threads would keep the process alive
        });
        for (String topic :
                List.of("orders", "steps", "prices", "amounts", "failures", "quotes", "payments", "reminders")) {
            new Topic(topic).create(2);
        }
        ApplicationContext shop = SpringApplication.run(
                Shop.class, "--rocketmq.name-server=" + Topic.ADDRESS, "--rocketmq.producer.group=shop");
        RocketMQTemplate template = shop.getBean(RocketMQTemplate.class);

        Cases cases = new Cases(arguments);
        cases.start("half messages", unused -> {
            for (RocketMQLocalTransactionState outcome : RocketMQLocalTransactionState.values()) {
                template.sendMessageInTransaction(
                        "payments", MessageBuilder.withPayload(outcome.name()).build(), outcome);
            }
            return shop.getBean(Payments.class).inbox.sorted(2);
        });
        cases.start("retry", unused -> {
            template.syncSend("failures", "fails once");
            return shop.getBean(Failures.class).inbox.take(2);
        });
        cases.start("objects and tags", unused -> {
            template.convertAndSend("orders:open", new Order(1, "milk"));
            template.convertAndSend("orders:paid", new Order(2, "tea"));
            template.sendOneWay("orders:paid", new Order(3, "rice"));
            return shop.getBean(PaidOrders.class).inbox.sorted(2);
        });
        cases.start("ordered", unused -> {
            for (String step : List.of("placed", "paid", "sent", "delivered")) {
                template.syncSendOrderly("steps", step, "order 1");
            }
            return shop.getBean(Steps.class).inbox.take(4);
        });
        cases.start("batch and sql", unused -> {
            template.syncSend(
                    "amounts",
                    Stream.of("5", "50", "500")
                            .map(amount -> MessageBuilder.withPayload(amount)
                                    .setHeader("amount", amount)
                                    .build())
                            .toList());
            return shop.getBean(LargeAmounts.class).inbox.sorted(2);
        });
        cases.start("delay", unused -> {
            template.syncSendDelayTimeSeconds("reminders", "later", 15);
            template.syncSend("reminders", "now");
            return shop.getBean(Reminders.class).inbox.take(2);
        });
        cases.start("request and reply", unused -> template.sendAndReceive("quotes", "tea", String.class, 60_000));
        cases.start("broadcast", unused -> {
            template.syncSend("prices", "new list");
            return shop.getBean(Prices.class).inbox.take(1);
        });
        cases.finish();
    }

    abstract static class Listener implements RocketMQListener<String> {
        final Inbox<String> inbox = new Inbox<>();

        @Override
        public void onMessage(String text) {
            inbox.add(text);
        }
    }

    @Component
    @RocketMQMessageListener(topic = "payments", consumerGroup = "payments")
    public static class Payments extends Listener {}

    @Component
    @RocketMQMessageListener(topic = "reminders", consumerGroup = "reminders")
    public static class Reminders extends Listener {}

    @Component
    @RocketMQMessageListener(topic = "steps", consumerGroup = "steps", consumeMode = ConsumeMode.ORDERLY)
    public static class Steps extends Listener {}

    @Component
    @RocketMQMessageListener(topic = "prices", consumerGroup = "prices", messageModel = MessageModel.BROADCASTING)
    public static class Prices extends Listener {}

    @Component
    @RocketMQMessageListener(
            topic = "amounts",
            consumerGroup = "amounts",
            selectorType = SelectorType.SQL92,
            selectorExpression = "amount > 10")
    public static class LargeAmounts extends Listener {}

    @Component
    @RocketMQMessageListener(topic = "orders", consumerGroup = "orders", selectorExpression = "paid")
    public static class PaidOrders implements RocketMQListener<Order> {
        final Inbox<String> inbox = new Inbox<>();

        @Override
        public void onMessage(Order order) {
            inbox.add(order.toString());
        }
    }

    @Component
    @RocketMQMessageListener(topic = "failures", consumerGroup = "failures")
    public static class Failures implements RocketMQListener<MessageExt> {
        final Inbox<Integer> inbox = new Inbox<>();

        @Override
        public void onMessage(MessageExt message) {
            inbox.add(message.getReconsumeTimes());
            if (message.getReconsumeTimes() == 0) {
                throw new IllegalStateException("the first attempt fails");
            }
        }
    }

    @Component
    @RocketMQMessageListener(topic = "quotes", consumerGroup = "quotes")
    public static class Quotes implements RocketMQReplyListener<String, String> {
        @Override
        public String onMessage(String item) {
            return item + " costs 3";
        }
    }

    @RocketMQTransactionListener
    public static class Database implements RocketMQLocalTransactionListener {
        @Override
        public RocketMQLocalTransactionState executeLocalTransaction(Message message, Object outcome) {
            return (RocketMQLocalTransactionState) outcome;
        }

        @Override
        public RocketMQLocalTransactionState checkLocalTransaction(Message message) {
            return RocketMQLocalTransactionState.COMMIT;
        }
    }
}

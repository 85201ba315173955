import com.rabbitmq.client.Channel;
import java.io.IOException;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.springframework.amqp.AmqpException;
import org.springframework.amqp.AmqpRejectAndDontRequeueException;
import org.springframework.amqp.core.BindingBuilder;
import org.springframework.amqp.core.Declarables;
import org.springframework.amqp.core.DirectExchange;
import org.springframework.amqp.core.Message;
import org.springframework.amqp.core.MessageProperties;
import org.springframework.amqp.core.QueueBuilder;
import org.springframework.amqp.rabbit.AsyncRabbitTemplate;
import org.springframework.amqp.rabbit.annotation.EnableRabbit;
import org.springframework.amqp.rabbit.annotation.Exchange;
import org.springframework.amqp.rabbit.annotation.Queue;
import org.springframework.amqp.rabbit.annotation.QueueBinding;
import org.springframework.amqp.rabbit.annotation.RabbitListener;
import org.springframework.amqp.rabbit.config.DirectRabbitListenerContainerFactory;
import org.springframework.amqp.rabbit.config.RetryInterceptorBuilder;
import org.springframework.amqp.rabbit.config.SimpleRabbitListenerContainerFactory;
import org.springframework.amqp.rabbit.connection.CachingConnectionFactory;
import org.springframework.amqp.rabbit.connection.ConnectionFactory;
import org.springframework.amqp.rabbit.connection.CorrelationData;
import org.springframework.amqp.rabbit.core.RabbitAdmin;
import org.springframework.amqp.rabbit.core.RabbitTemplate;
import org.springframework.amqp.rabbit.retry.RejectAndDontRequeueRecoverer;
import org.springframework.amqp.support.AmqpHeaders;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.messaging.handler.annotation.Header;

/** An application of Spring AMQP. It prints a line that begins with "= " for each result. Its argument is the URL of a broker. */
@Configuration
@EnableRabbit
public class SpringListeners {
    private static final long PATIENCE_MS = 60_000;
    /** More than the default prefetch. */
    private static final int ORDERS = 600;

    private static final Map<String, BlockingQueue<Object>> SEEN = new ConcurrentHashMap<>();

    public static void main(String[] arguments) throws Exception {
        URI broker = URI.create(arguments[0]);
        try (AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext()) {
            context.registerBean(CachingConnectionFactory.class, () -> new CachingConnectionFactory(broker));
            context.register(SpringListeners.class);
            context.refresh();
            RabbitTemplate template = new RabbitTemplate(context.getBean(ConnectionFactory.class));
            RabbitAdmin admin = context.getBean(RabbitAdmin.class);
            listen(template);
            ask(template);
            retry(template);
            administer(admin, template);
            transact(admin, template);
            confirm(broker);
            template.destroy();
        }
    }

    @Bean
    RabbitAdmin admin(ConnectionFactory connections) {
        return new RabbitAdmin(connections);
    }

    @Bean
    SimpleRabbitListenerContainerFactory rabbitListenerContainerFactory(ConnectionFactory connections) {
        return simple(connections, false);
    }

    @Bean
    DirectRabbitListenerContainerFactory direct(ConnectionFactory connections) {
        DirectRabbitListenerContainerFactory factory = new DirectRabbitListenerContainerFactory();
        factory.setConnectionFactory(connections);
        return factory;
    }

    @Bean
    SimpleRabbitListenerContainerFactory retrying(ConnectionFactory connections) {
        SimpleRabbitListenerContainerFactory factory = simple(connections, false);
        factory.setAdviceChain(RetryInterceptorBuilder.stateless()
                .maxRetries(2)
                .backOffOptions(10, 2, 100)
                .recoverer(new RejectAndDontRequeueRecoverer())
                .build());
        return factory;
    }

    @Bean
    SimpleRabbitListenerContainerFactory transacted(ConnectionFactory connections) {
        return simple(connections, true);
    }

    private static SimpleRabbitListenerContainerFactory simple(ConnectionFactory connections, boolean isTransacted) {
        SimpleRabbitListenerContainerFactory factory = new SimpleRabbitListenerContainerFactory();
        factory.setConnectionFactory(connections);
        factory.setChannelTransacted(isTransacted);
        return factory;
    }

    @Bean
    Declarables queues() {
        DirectExchange failures = new DirectExchange("spring.failures");
        var failed = QueueBuilder.durable("spring.failed").build();
        return new Declarables(
                failures,
                failed,
                BindingBuilder.bind(failed).to(failures).with("spring.failing"),
                QueueBuilder.durable("spring.failing")
                        .quorum()
                        .deadLetterExchange(failures.getName())
                        .build(),
                QueueBuilder.durable("spring.work")
                        .deadLetterExchange("")
                        .deadLetterRoutingKey("spring.wait")
                        .build(),
                QueueBuilder.durable("spring.wait")
                        .ttl(200)
                        .deadLetterExchange("")
                        .deadLetterRoutingKey("spring.work")
                        .build(),
                QueueBuilder.durable("spring.copies").build());
    }

    @RabbitListener(
            bindings =
                    @QueueBinding(
                            value = @Queue("spring.orders"),
                            exchange = @Exchange(name = "spring.events", type = "topic"),
                            key = "order.*"))
    void order(String text, @Header("number") Number number) {
        seen("orders").add(text + " " + number.getClass().getSimpleName());
    }

    @RabbitListener(
            bindings =
                    @QueueBinding(
                            value = @Queue,
                            exchange = @Exchange(name = "spring.events", type = "topic"),
                            key = "#.audit"),
            containerFactory = "direct")
    void audit(Message message) {
        MessageProperties properties = message.getMessageProperties();
        seen("audit")
                .add(properties.getReceivedExchange() + " " + properties.getReceivedRoutingKey() + " "
                        + properties.getContentType() + " " + properties.getReceivedDeliveryMode());
    }

    @RabbitListener(queuesToDeclare = @Queue("spring.manual"), ackMode = "MANUAL")
    void manual(Message message, Channel channel) throws IOException {
        MessageProperties properties = message.getMessageProperties();
        if (properties.isRedelivered()) {
            channel.basicAck(properties.getDeliveryTag(), false);
        } else {
            channel.basicNack(properties.getDeliveryTag(), false, true);
        }
        seen("manual").add(properties.isRedelivered());
    }

    private static void listen(RabbitTemplate template) throws InterruptedException {
        template.convertAndSend("spring.events", "order.eu.audit", "checked");
        template.invoke(
                channel -> { // only the messages of one channel have an order
                    IntStream.range(0, ORDERS)
                            .forEach(number ->
                                    channel.convertAndSend("spring.events", "order.eu", "order " + number, message -> {
                                        message.getMessageProperties().setHeader("number", number);
                                        return message;
                                    }));
                    return null;
                });
        List<Object> orders = next("orders", ORDERS);
        print(
                "first orders out of place",
                IntStream.range(0, ORDERS)
                        .filter(i -> !orders.get(i).equals("order " + i + " Integer"))
                        .limit(3)
                        .mapToObj(orders::get)
                        .toList());
        print("anonymous queue", next("audit", 1));
        template.convertAndSend("spring.manual", "twice");
        print("manual acks", next("manual", 2));
    }

    @RabbitListener(queuesToDeclare = @Queue("spring.requests"), concurrency = "2")
    String shout(String text, @Header(AmqpHeaders.REPLY_TO) String replyTo) {
        return text.toUpperCase() + (replyTo.startsWith("amq.rabbitmq.reply-to") ? " directly" : " through a queue");
    }

    private static void ask(RabbitTemplate template) throws Exception {
        template.setReplyTimeout(PATIENCE_MS);
        print("reply", template.convertSendAndReceive("spring.requests", "one"));

        RabbitTemplate withQueues = new RabbitTemplate(template.getConnectionFactory());
        withQueues.setUseTemporaryReplyQueues(true);
        withQueues.setReplyTimeout(PATIENCE_MS);
        print("reply", withQueues.convertSendAndReceive("spring.requests", "two"));

        AsyncRabbitTemplate async = new AsyncRabbitTemplate(new RabbitTemplate(template.getConnectionFactory()));
        async.start();
        var three = async.convertSendAndReceive("spring.requests", "three");
        var four = async.convertSendAndReceive("spring.requests", "four");
        print("replies", List.of(three.get(), four.get()));
        async.stop();
    }

    @RabbitListener(queuesToDeclare = @Queue("spring.flaky"))
    void flaky(String text, @Header(AmqpHeaders.REDELIVERED) boolean isRedelivered) {
        seen("flaky").add(isRedelivered);
        if (!isRedelivered) {
            throw new IllegalStateException("not yet: " + text);
        }
    }

    @RabbitListener(queues = "spring.failing", containerFactory = "retrying")
    void failing(String text) {
        seen("failing").add(text);
        throw new IllegalStateException("never: " + text);
    }

    /** Each rejected message comes back after a wait. */
    @RabbitListener(queues = "spring.work")
    void work(Message message) {
        List<String> deaths = deaths(message);
        if (!deaths.contains("spring.work rejected 3")) {
            throw new AmqpRejectAndDontRequeueException("later");
        }
        seen("work").add(deaths);
    }

    private static void retry(RabbitTemplate template) throws InterruptedException {
        template.convertAndSend("spring.flaky", "again");
        print("requeued after an exception", next("flaky", 2));

        template.convertAndSend("spring.failing", "poison");
        Message dead = template.receive("spring.failed", PATIENCE_MS);
        print("attempts", seen("failing").size());
        print(
                "dead letter",
                new String(dead.getBody()) + " " + deaths(dead) + " "
                        + dead.getMessageProperties().getHeader("x-first-death-reason"));

        template.convertAndSend("spring.work", "slow");
        print("retries with a wait", next("work", 1).get(0));
    }

    private static List<String> deaths(Message message) {
        List<Map<String, ?>> deaths = message.getMessageProperties().getXDeathHeader();
        return deaths == null
                ? List.of()
                : deaths.stream()
                        .map(death -> death.get("queue") + " " + death.get("reason") + " " + death.get("count"))
                        .toList();
    }

    private static void administer(RabbitAdmin admin, RabbitTemplate template) throws InterruptedException {
        print("missing queue", admin.getQueueInfo("spring.scratch"));
        admin.declareQueue(QueueBuilder.durable("spring.scratch").maxPriority(5).build());
        for (int priority : List.of(1, 5, 3)) {
            template.convertAndSend("spring.scratch", (Object) ("priority " + priority), message -> {
                message.getMessageProperties().setPriority(priority);
                return message;
            });
        }
        while (admin.getQueueInfo("spring.scratch").getMessageCount() < 3) {
            Thread.sleep(20);
        }
        print("first", template.receiveAndConvert("spring.scratch"));
        print("purged", admin.purgeQueue("spring.scratch"));
        try {
            admin.declareQueue(QueueBuilder.durable("spring.scratch").build());
        } catch (AmqpException e) {
            print(
                    "other arguments",
                    NestedExceptionUtils.getMostSpecificCause(e).getMessage().contains("reply-code=406"));
        }
        print("deleted", admin.deleteQueue("spring.scratch"));
        print("consumers", admin.getQueueInfo("spring.requests").getConsumerCount());

        // The listener is cancelled, and declares its queue again.
        admin.deleteQueue("spring.requests");
        while (admin.getQueueInfo("spring.requests") == null) {
            Thread.sleep(50);
        }
        print("after a deletion", template.convertSendAndReceive("spring.requests", "five"));
    }

    /** The first attempt is rolled back, with its copy. */
    @RabbitListener(queuesToDeclare = @Queue("spring.moves"), containerFactory = "transacted")
    void move(Message message, Channel channel) throws IOException {
        boolean isRedelivered = message.getMessageProperties().isRedelivered();
        channel.basicPublish("", "spring.copies", null, (isRedelivered ? "second" : "first").getBytes());
        if (!isRedelivered) {
            throw new IllegalStateException("roll back");
        }
    }

    private static void transact(RabbitAdmin admin, RabbitTemplate template) {
        RabbitTemplate transacted = new RabbitTemplate(template.getConnectionFactory());
        transacted.setChannelTransacted(true);
        transacted.convertAndSend("spring.moves", "move");
        print(
                "committed copy",
                new String(template.receive("spring.copies", PATIENCE_MS).getBody()));
        print("other copies", admin.getQueueInfo("spring.copies").getMessageCount());
    }

    private static void confirm(URI broker) throws Exception {
        CachingConnectionFactory connections = new CachingConnectionFactory(broker);
        connections.setPublisherConfirmType(CachingConnectionFactory.ConfirmType.CORRELATED);
        connections.setPublisherReturns(true);
        RabbitTemplate template = new RabbitTemplate(connections);
        template.setMandatory(true);
        for (String[] address :
                new String[][] {{"spring.events", "late.audit"}, {"spring.events", "unbound"}, {"spring.missing", "any"}
                }) {
            CorrelationData sent = new CorrelationData();
            template.convertAndSend(address[0], address[1], "text", sent);
            boolean isAck =
                    sent.getFuture().get(PATIENCE_MS, TimeUnit.MILLISECONDS).ack();
            print(
                    "confirm",
                    isAck
                            + (sent.getReturned() == null
                                    ? ""
                                    : " " + sent.getReturned().getReplyText()));
        }
        connections.destroy();
    }

    private static BlockingQueue<Object> seen(String listener) {
        return SEEN.computeIfAbsent(listener, name -> new LinkedBlockingQueue<>());
    }

    private static List<Object> next(String listener, int count) throws InterruptedException {
        List<Object> all = new ArrayList<>();
        while (all.size() < count) {
            Object one = seen(listener).poll(PATIENCE_MS, TimeUnit.MILLISECONDS);
            if (one == null) {
                throw new IllegalStateException(listener + " has got only " + all);
            }
            all.add(one);
        }
        return all;
    }

    private static void print(String what, Object result) {
        System.out.println("= " + what + ": " + result);
    }
}

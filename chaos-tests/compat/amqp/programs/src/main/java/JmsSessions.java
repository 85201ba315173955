import com.rabbitmq.jms.admin.RMQConnectionFactory;
import jakarta.jms.Connection;
import jakarta.jms.DeliveryMode;
import jakarta.jms.Destination;
import jakarta.jms.JMSException;
import jakarta.jms.MapMessage;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Queue;
import jakarta.jms.QueueBrowser;
import jakarta.jms.Session;
import jakarta.jms.TemporaryQueue;
import jakarta.jms.TextMessage;
import jakarta.jms.Topic;
import java.util.ArrayList;
import java.util.Enumeration;
import java.util.List;

/** Uses RabbitMQ's JMS client. It prints a line that begins with "= " for each result. Its argument is the URL of a broker. */
public class JmsSessions {
    private static final long PATIENCE_MS = 60_000;

    public static void main(String[] arguments) throws Exception {
        RMQConnectionFactory factory = new RMQConnectionFactory();
        factory.setUri(arguments[0]);
        try (Connection connection = factory.createConnection()) {
            connection.start();
            send(connection);
            browse(connection);
            recover(connection);
            transact(connection);
            subscribe(connection);
            ask(connection);
        }
    }

    private static void send(Connection connection) throws JMSException {
        try (Session session = connection.createSession(false, Session.AUTO_ACKNOWLEDGE)) {
            Queue queue = session.createQueue("jms-orders");
            MessageProducer producer = session.createProducer(queue);
            producer.send(session.createTextMessage("expired"), DeliveryMode.PERSISTENT, 4, 1);
            TextMessage text = session.createTextMessage("Grüße");
            text.setLongProperty("count", 1L << 40);
            text.setBooleanProperty("urgent", true);
            text.setJMSCorrelationID("order-7");
            producer.send(text, DeliveryMode.NON_PERSISTENT, 7, 0);
            MapMessage map = session.createMapMessage();
            map.setDouble("price", 12.5);
            producer.send(map);
            producer.send(session.createTextMessage("end"));
            awaitLength(session, queue, 3, "end");

            MessageConsumer consumer = session.createConsumer(queue);
            Message first = consumer.receive(PATIENCE_MS);
            print(
                    "text",
                    List.of(
                            text(first).equals("Grüße"),
                            first.getObjectProperty("count"),
                            first.getObjectProperty("urgent"),
                            first.getJMSCorrelationID(),
                            first.getJMSPriority()));
            print("map", ((MapMessage) consumer.receive(PATIENCE_MS)).getDouble("price"));
            print("last", text(consumer.receive(PATIENCE_MS)));
            print("empty", consumer.receiveNoWait());
        }
    }

    private static void browse(Connection connection) throws JMSException {
        try (Session session = connection.createSession(false, Session.AUTO_ACKNOWLEDGE)) {
            Queue queue = session.createQueue("jms-browsed");
            MessageProducer producer = session.createProducer(queue);
            for (String color : List.of("red", "green", "red")) {
                TextMessage message = session.createTextMessage(color);
                message.setStringProperty("color", color);
                producer.send(message);
            }
            awaitLength(session, queue, 3, "red");
            print("selected", browsed(session, queue, "color = 'green'"));
            awaitLength(session, queue, 3, "red");
            print("still there", texts(session.createConsumer(queue), 3));
        }
    }

    /** Sending does not wait for the queue, and a browser that closes returns its messages in the background. */
    private static void awaitLength(Session session, Queue queue, int length, String last) throws JMSException {
        long deadline = System.currentTimeMillis() + PATIENCE_MS;
        List<String> all;
        do {
            all = browsed(session, queue, null);
            if (System.currentTimeMillis() > deadline) {
                throw new IllegalStateException(queue.getQueueName() + " has " + all);
            }
        } while (all.size() != length || !all.get(length - 1).equals(last) || all.contains("expired"));
    }

    private static List<String> browsed(Session session, Queue queue, String selector) throws JMSException {
        List<String> texts = new ArrayList<>();
        try (QueueBrowser browser = session.createBrowser(queue, selector)) {
            for (Enumeration<?> all = browser.getEnumeration(); all.hasMoreElements(); ) {
                texts.add(text((Message) all.nextElement()));
            }
        }
        return texts;
    }

    private static void recover(Connection connection) throws JMSException {
        try (Session session = connection.createSession(false, Session.CLIENT_ACKNOWLEDGE)) {
            Queue queue = session.createQueue("jms-recovered");
            session.createProducer(queue).send(session.createTextMessage("again"));
            MessageConsumer consumer = session.createConsumer(queue);
            print("redelivered", consumer.receive(PATIENCE_MS).getJMSRedelivered());
            session.recover();
            Message again = consumer.receive(PATIENCE_MS);
            print("redelivered", again.getJMSRedelivered());
            again.acknowledge();
            session.recover();
            print("acknowledged", consumer.receiveNoWait());
        }
    }

    private static void transact(Connection connection) throws JMSException {
        try (Session session = connection.createSession(true, Session.SESSION_TRANSACTED)) {
            Queue input = session.createQueue("jms-input");
            Queue output = session.createQueue("jms-output");
            session.createProducer(input).send(session.createTextMessage("input"));
            session.commit();
            MessageConsumer consumer = session.createConsumer(input);
            MessageProducer producer = session.createProducer(output);
            producer.send(session.createTextMessage("first " + text(consumer.receive(PATIENCE_MS))));
            session.rollback();
            producer.send(session.createTextMessage("second " + text(consumer.receive(PATIENCE_MS))));
            session.commit();
            MessageConsumer results = session.createConsumer(output);
            print("committed", text(results.receive(PATIENCE_MS)));
            session.commit();
            print("left", results.receiveNoWait() + " " + consumer.receiveNoWait());
        }
    }

    private static void subscribe(Connection connection) throws JMSException {
        try (Session session = connection.createSession(false, Session.AUTO_ACKNOWLEDGE)) {
            Topic topic = session.createTopic("jms.prices");
            MessageProducer producer = session.createProducer(topic);
            MessageConsumer present = session.createConsumer(topic);
            session.createDurableSubscriber(topic, "jms-absent").close();
            producer.send(session.createTextMessage("1"));
            producer.send(session.createTextMessage("2"));
            print("subscriber", texts(present, 2));
            try (MessageConsumer back = session.createDurableSubscriber(topic, "jms-absent")) {
                print("durable subscriber", texts(back, 2));
            }
            session.unsubscribe("jms-absent");
        }
    }

    private static void ask(Connection connection) throws JMSException {
        try (Session server = connection.createSession(false, Session.AUTO_ACKNOWLEDGE);
                Session client = connection.createSession(false, Session.AUTO_ACKNOWLEDGE)) {
            server.createConsumer(server.createQueue("jms-requests")).setMessageListener(request -> {
                try {
                    Destination replyTo = request.getJMSReplyTo();
                    server.createProducer(replyTo)
                            .send(server.createTextMessage(text(request).toUpperCase()));
                } catch (JMSException e) {
                    throw new IllegalStateException(e);
                }
            });
            TemporaryQueue replies = client.createTemporaryQueue();
            MessageConsumer consumer = client.createConsumer(replies);
            MessageProducer producer = client.createProducer(client.createQueue("jms-requests"));
            for (String text : List.of("one", "two")) {
                TextMessage request = client.createTextMessage(text);
                request.setJMSReplyTo(replies);
                producer.send(request);
            }
            print("replies", texts(consumer, 2));
        }
    }

    private static List<String> texts(MessageConsumer consumer, int count) throws JMSException {
        List<String> texts = new ArrayList<>();
        while (texts.size() < count) {
            texts.add(text(consumer.receive(PATIENCE_MS)));
        }
        return texts;
    }

    private static String text(Message message) throws JMSException {
        return message instanceof TextMessage text ? text.getText() : String.valueOf(message);
    }

    private static void print(String what, Object result) {
        System.out.println("= " + what + ": " + result);
    }
}

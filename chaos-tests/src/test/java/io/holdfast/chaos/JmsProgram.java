package io.holdfast.chaos;

import io.holdfast.chaos.workload.JmsLibrary;
import jakarta.jms.BytesMessage;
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
import jakarta.jms.Topic;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Enumeration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.apache.activemq.command.ActiveMQMessage;

/**
 * A random program of JMS, which notes all that it sees. Its steps depend only on the seed. No step waits out a time: it sends a mark, and
 * reads until the mark comes. Each difference that the notes leave out is in "What differs from ActiveMQ" of docs/protocols/jms.md.
 */
final class JmsProgram {
    private static final int STEPS = 30;
    /** Qpid JMS reads the outcome of an acknowledgement from a property. */
    private static final int AMQP_REJECTED = 2;

    private final Random random;
    private final String name;
    private final JmsLibrary library;
    private final Connection connection;
    private final Session session;
    private final Session transacted;
    private final Session ofOtherLibrary;
    private final Connection impatient;
    private final StompWire stomp;
    private final List<Source> sources = new ArrayList<>();
    private final List<String> notes = new ArrayList<>();
    private int sent;

    private interface Opener {
        MessageConsumer open(Session session, String selector) throws JMSException;
    }

    /** @param queue null for a subscription */
    private record Source(Destination sendTo, Queue queue, Opener opener) {}

    /** @param other the same server with the other library */
    JmsProgram(long seed, JmsServers.Target target, JmsServers.Target other) throws Exception {
        random = new Random(new SplittableRandom(seed).nextLong());
        name = "p" + seed;
        library = target.library;
        boolean isOpenWire = library == JmsLibrary.OPENWIRE;
        connection = target.connect("?jms.clientID=" + name
                + (isOpenWire
                        ? "&jms.redeliveryPolicy.initialRedeliveryDelay=0&jms.redeliveryPolicy.redeliveryDelay=0&jms.redeliveryPolicy.maximumRedeliveries=-1"
                        : ""));
        impatient = target.connect(
                isOpenWire
                        ? "?jms.redeliveryPolicy.maximumRedeliveries=0&jms.redeliveryPolicy.preDispatchCheck=false"
                        : "");
        session = connection.createSession();
        transacted = connection.createSession(Session.SESSION_TRANSACTED);
        ofOtherLibrary = other.session(Session.SESSION_TRANSACTED);
        stomp = target.stomp();
    }

    List<String> run() throws Exception {
        Queue plain = session.createQueue(name);
        if (random.nextBoolean()) {
            sendWithStomp(plain);
        }
        addQueue(plain, plain);
        addQueue(session.createTopic("VirtualTopic." + name), session.createQueue("Consumer.A.VirtualTopic." + name));
        Queue temporary = session.createTemporaryQueue();
        addQueue(temporary, temporary);
        Topic topic = session.createTopic(name + ".eu");
        String ofTopic = "mark > 0 OR " + condition();
        add(new Source(topic, null, (in, selector) -> in.createDurableSubscriber(topic, "s", ofTopic, false)));
        MessageConsumer subscriber = session.createConsumer(
                session.createTopic(name + oneOf(".eu", ".*", ".>")), "mark > 0 OR " + condition());

        for (int step = 0; step < STEPS; step++) {
            Source source = sources.get(random.nextInt(sources.size()));
            switch (random.nextInt(12)) {
                case 0, 1, 2, 3, 4 -> send(source.sendTo);
                case 5, 6, 7, 8 -> consume(source);
                case 9 -> browse(sources.get(random.nextInt(3)));
                case 10 -> giveUp(sources.get(random.nextInt(2)));
                default -> expire(plain);
            }
        }
        read("subscriber", subscriber, mark(topic, 0));
        for (Source source : sources) {
            read("rest", source.opener.open(session, null), mark(source.sendTo, 0));
        }
        return notes;
    }

    private void addQueue(Destination sendTo, Queue queue) throws JMSException {
        add(new Source(sendTo, queue, (in, selector) -> in.createConsumer(queue, selector)));
    }

    private void add(Source source) throws JMSException {
        source.opener.open(session, "mark < 0").close();
        sources.add(source);
    }

    private void send(Destination to) throws JMSException {
        int way = random.nextInt(to instanceof TemporaryQueue ? 2 : 4);
        if (way == 3) {
            sendWithStomp(to);
            return;
        }
        Session sender = List.of(session, transacted, ofOtherLibrary).get(way);
        try (MessageProducer producer = sender.createProducer(
                way < 2
                        ? to
                        : to instanceof Queue queue
                                ? sender.createQueue(queue.getQueueName())
                                : sender.createTopic(((Topic) to).getTopicName()))) {
            for (int left = random.nextInt(1, 5); left > 0; left--) {
                producer.send(
                        newMessage(sender),
                        oneOf(DeliveryMode.PERSISTENT, DeliveryMode.NON_PERSISTENT),
                        random.nextInt(10),
                        oneOf(0, 3_600_000));
            }
        }
        if (!sender.getTransacted()) {
            mark(to, 0); // a send that is not persistent has no answer, and another connection could overtake it
        } else if (random.nextInt(4) == 0) {
            sender.rollback();
        } else {
            sender.commit();
        }
    }

    private Message newMessage(Session sender) throws JMSException {
        Message message = oneOf(
                sender.createTextMessage(oneOf("", "Grüße")), sender.createBytesMessage(), sender.createMapMessage());
        if (message instanceof BytesMessage bytes) {
            bytes.writeInt(sent);
        } else if (message instanceof MapMessage map) {
            map.setInt("size", sent);
        }
        message.setIntProperty("number", ++sent);
        message.setStringProperty("program", name);
        message.setObjectProperty("price", this.<Object>oneOf(1, 7L, 2.5, "7", true));
        message.setJMSType(oneOf("order", null));
        message.setJMSCorrelationID(oneOf("c1", null));
        message.setJMSReplyTo(oneOf(sender.createQueue("replies"), sender.createTopic("replies"), null));
        return message;
    }

    private void sendWithStomp(Destination to) throws JMSException {
        stomp.confirmed(
                "SEND",
                "{}",
                "destination:" + address(to),
                "number:" + ++sent,
                "program:" + name,
                oneOf("content-length:2", "type:order"),
                oneOf("persistent:true", "priority:7"),
                oneOf("reply-to:/topic/replies", "correlation-id:c1"));
    }

    private int mark(Destination to, long timeToLiveMs) throws JMSException {
        Message mark = JmsServers.with(session, "mark", "mark", ++sent);
        mark.setStringProperty("program", name);
        try (MessageProducer producer = session.createProducer(to)) {
            producer.send(mark, DeliveryMode.PERSISTENT, 4, timeToLiveMs);
        }
        return sent;
    }

    private String condition() {
        return oneOf(
                "TRUE",
                "price > 2",
                "JMSPriority >= 4",
                "JMSType IS NULL",
                "JMSCorrelationID = 'c1'",
                "JMSDeliveryMode = 'PERSISTENT'",
                "JMSExpiration = 0",
                "JMSXGroupSeq = 0",
                "JMSRedelivered = " + random.nextBoolean(),
                "JMSXDeliveryCount = " + oneOf(1, 2),
                "JMSDestination LIKE '" + oneOf("queue://p", "topic://", "temp-queue://") + "%'",
                "JMSReplyTo = '" + oneOf("queue", "topic") + "://replies'");
    }

    private String selector() {
        return "mark IS NULL AND (" + condition() + oneOf(" OR ", " OR ", " AND ") + condition() + ")";
    }

    private void consume(Source source) throws JMSException {
        int mark = mark(source.sendTo, 0);
        int mode = oneOf(Session.AUTO_ACKNOWLEDGE, Session.CLIENT_ACKNOWLEDGE, Session.SESSION_TRANSACTED);
        String ending = mode == Session.AUTO_ACKNOWLEDGE ? "accept" : oneOf("accept", "leave", "again");
        String selector;
        do { // after a rollback of Qpid JMS, only Holdfast applies the selector again
            selector = selector();
        } while (ending.equals("again") && selector.matches(".*(JMSRedelivered|JMSXDeliveryCount).*"));
        String step = "mode " + mode + ", " + ending + ", " + selector;
        try (Session own = connection.createSession(mode)) {
            MessageConsumer consumer = source.opener.open(own, selector + " OR mark = " + mark);
            Message last = read(step, consumer, mark);
            if (ending.equals("again")) {
                if (own.getTransacted()) {
                    own.rollback();
                } else {
                    own.recover();
                }
                last = read(step, consumer, mark);
            }
            if (!ending.equals("leave")) {
                last.acknowledge();
                if (own.getTransacted()) {
                    own.commit();
                }
            }
        }
    }

    private void browse(Source source) throws JMSException {
        String selector = selector();
        int mark = mark(source.sendTo, 0);
        try (QueueBrowser browser = session.createBrowser(source.queue, selector + " OR mark = " + mark)) {
            Enumeration<?> messages = browser.getEnumeration();
            note(
                    "browse " + selector,
                    Collections.list(messages).stream().map(Message.class::cast).toList());
        }
    }

    private void giveUp(Source source) throws JMSException {
        int mark = mark(source.sendTo, 0);
        try (Session own = impatient.createSession(
                library == JmsLibrary.OPENWIRE ? Session.SESSION_TRANSACTED : Session.CLIENT_ACKNOWLEDGE)) {
            Message last = read("give up", source.opener.open(own, "mark IS NULL OR mark = " + mark), mark);
            if (own.getTransacted()) {
                own.rollback();
            } else {
                last.clearProperties();
                last.setIntProperty("JMS_AMQP_ACK_TYPE", AMQP_REJECTED);
                last.acknowledge();
            }
        }
        readDeadLetters(mark);
    }

    private void expire(Queue queue) throws Exception {
        try (MessageProducer producer = session.createProducer(queue)) {
            producer.send(newMessage(session), oneOf(DeliveryMode.PERSISTENT, DeliveryMode.NON_PERSISTENT), 4, 1);
        }
        String selector = "number = " + sent;
        awaitExpiry(queue, selector);
        int mark = mark(queue, 1);
        awaitExpiry(queue, "mark = " + mark);
        readDeadLetters(mark);
    }

    /** ActiveMQ notices an expiry when it delivers. */
    private void awaitExpiry(Queue queue, String selector) throws Exception {
        int mark = mark(queue, 0);
        long expiredAt = System.currentTimeMillis() + 2;
        RunningCluster.await("the expiry", RunningCluster.PATIENCE, () -> System.currentTimeMillis() > expiredAt);
        try (MessageConsumer consumer = session.createConsumer(queue, selector + " OR mark = " + mark)) {
            read("expired", consumer, mark);
        }
    }

    private void readDeadLetters(int mark) throws JMSException {
        try (MessageConsumer consumer =
                session.createConsumer(session.createQueue("ActiveMQ.DLQ"), "program = '" + name + "'")) {
            read("dead letters", consumer, mark);
        }
    }

    /** Returns the mark. */
    private Message read(String step, MessageConsumer consumer, int mark) throws JMSException {
        List<Message> messages = new ArrayList<>();
        Message last;
        do {
            last = Objects.requireNonNull(consumer.receive(JmsServers.PATIENCE_MS), "the mark has not come: " + step);
            messages.add(last);
        } while (!Objects.equals(last.getObjectProperty("mark"), mark));
        note(step, messages);
        return last;
    }

    /** ActiveMQ puts a returned message before all others, and Holdfast at its old place. The others have an order within their delivery mode. */
    private void note(String step, List<Message> messages) throws JMSException {
        List<String> unordered = new ArrayList<>();
        List<String> nonPersistent = new ArrayList<>();
        notes.add(step);
        for (Message message : messages) {
            if (!message.propertyExists("mark")) {
                List<String> ordered = message.getJMSDeliveryMode() == DeliveryMode.PERSISTENT ? notes : nonPersistent;
                (message.getJMSRedelivered() || step.equals("dead letters") ? unordered : ordered)
                        .add(describe(message));
            }
        }
        notes.addAll(nonPersistent);
        unordered.stream().sorted().forEach(notes::add);
    }

    private static String describe(Message message) throws JMSException {
        Map<String, Object> seen = new TreeMap<>();
        for (Enumeration<?> names = message.getPropertyNames(); names.hasMoreElements(); ) {
            String property = (String) names.nextElement();
            Object value = message.getObjectProperty(property);
            seen.put(property, value.getClass().getSimpleName() + " " + value);
        }

        seen.keySet().removeIf(property -> property.startsWith("JMS_AMQP_"));
        seen.computeIfPresent(
                "dlqDeliveryFailureCause", (key, cause) -> cause.toString().replaceAll(" \\{.*}|\\d{13}", ""));
        seen.computeIfPresent(
                "originalExpiration", (key, time) -> time.toString().replaceAll("\\d{13}", "time"));
        Object body = message instanceof BytesMessage
                ? Arrays.toString(message.getBody(byte[].class))
                : message.getBody(Object.class);
        seen.put("body", message.getClass().getSimpleName() + " " + body);
        seen.put("to", address(message.getJMSDestination()));
        seen.put("replyTo", address(message.getJMSReplyTo()));
        seen.put("origin", message instanceof ActiveMQMessage own ? address(own.getOriginalDestination()) : null);
        seen.put("deliveries", message.getIntProperty("JMSXDeliveryCount"));
        seen.put("type", message.getJMSType());
        seen.put("correlation", message.getJMSCorrelationID());
        seen.put("priority", message.getJMSPriority());
        seen.put("mode", message.getJMSDeliveryMode());
        seen.put("expires", message.getJMSExpiration() > 0);
        seen.put("hasTime", message.getJMSTimestamp() > 0);
        seen.put("hasId", message.getJMSMessageID() != null);
        if (!(message instanceof ActiveMQMessage)) { // what ActiveMQ loses in its translation to AMQP 1.0
            seen.remove("originalExpiration");
            seen.compute("to", (key, to) -> to.toString().replaceFirst("/topic/(?=Consumer|ActiveMQ)", "/queue/"));
            seen.compute("body", (key, text) -> text.toString().replace("ObjectMessage", "MapMessage"));
        }
        return seen.toString();
    }

    /** Over AMQP 1.0, ActiveMQ puts a scheme before the name. */
    private static String address(Destination destination) throws JMSException {
        if (destination == null || destination instanceof TemporaryQueue) {
            return destination == null ? null : "temporary";
        }
        return (destination instanceof Queue queue
                        ? "/queue/" + queue.getQueueName()
                        : "/topic/" + ((Topic) destination).getTopicName())
                .replaceFirst("(queue|topic)://", "");
    }

    @SafeVarargs
    private <T> T oneOf(T... choices) {
        return choices[random.nextInt(choices.length)];
    }
}

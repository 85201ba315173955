package io.holdfast.bench.peer;

import io.holdfast.bench.peer.Rounds.Sample;
import jakarta.jms.BytesMessage;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.apache.activemq.ActiveMQConnectionFactory;
import org.apache.activemq.command.ActiveMQMessage;

/** The loads of bench/jms.sh. Arguments are KEY=VALUE: clusters, producers, and those of {@link Rounds}. */
final class JmsLoad {
    private static final String QUEUE = "bench";
    private static final int MESSAGE_BYTES = 1000;

    private final String[] urls;
    private final Rounds rounds;
    private final List<Session> senders = new ArrayList<>();
    private final Semaphore received = new Semaphore(0);
    private int runs;

    private JmsLoad(String urls, Rounds rounds) throws JMSException {
        this.urls = urls.split(",");
        this.rounds = rounds;
        Session session = connect(0);
        session.createConsumer(session.createQueue(QUEUE))
                .setMessageListener(message -> received.release(((ActiveMQMessage) message).isRedelivered() ? 0 : 1));
    }

    public static void main(String[] arguments) throws Exception {
        Map<String, String> given = PeerLoad.byKey(arguments);
        Rounds rounds = new Rounds(given);
        Rounds.exitOnFailure();
        Map<String, JmsLoad> systems = rounds.connect(given.get("clusters"), JmsLoad::new);
        for (String producers : given.get("producers").split(",")) {
            rounds.compare(
                    "producers: " + producers,
                    List.copyOf(systems.keySet()),
                    (system, time) -> systems.get(system).run(Integer.parseInt(producers), time));
        }
        System.exit(0);
    }

    private Session connect(int number) throws JMSException {
        Connection connection = new ActiveMQConnectionFactory(urls[number % urls.length]).createConnection();
        connection.start();
        return connection.createSession();
    }

    /** Each run begins at the next node, so that a single producer is at the leader in one run of three. */
    private Sample run(int producers, Duration time) throws Exception {
        int first = runs++ % urls.length;
        while (senders.size() < first + producers) {
            senders.add(connect(senders.size()));
        }
        rounds.awaitIdle();
        long end = System.nanoTime() + time.toNanos();
        return rounds.measure(() -> {
            long sent = Rounds.sumOfThreads(producers, i -> () -> send(senders.get(first + i), end));
            if (!received.tryAcquire(Math.toIntExact(sent), Deliveries.PATIENCE.toSeconds(), TimeUnit.SECONDS)) {
                throw new IllegalStateException(
                        "the consumer has got " + received.availablePermits() + " of " + sent + " messages");
            }
            return sent;
        });
    }

    private static long send(Session session, long endNanos) throws JMSException {
        byte[] body = new byte[MESSAGE_BYTES];
        long sent = 0;
        try (MessageProducer producer = session.createProducer(session.createQueue(QUEUE))) {
            for (; System.nanoTime() < endNanos; sent++) {
                ThreadLocalRandom.current().nextBytes(body);
                BytesMessage message = session.createBytesMessage();
                message.writeBytes(body);
                producer.send(message);
            }
        }
        return sent;
    }
}

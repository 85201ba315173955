package io.holdfast.chaos;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.chaos.workload.JmsLibrary;
import jakarta.jms.BytesMessage;
import jakarta.jms.DeliveryMode;
import jakarta.jms.JMSException;
import jakarta.jms.MapMessage;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.ObjectMessage;
import jakarta.jms.Queue;
import jakarta.jms.Session;
import jakarta.jms.StreamMessage;
import jakarta.jms.Topic;
import java.io.ObjectInputStream;
import java.io.Serializable;
import java.lang.annotation.Target;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Bodies and headers, between both libraries and the other protocols. */
@Tag("smoke")
class JmsMessagesIT extends JmsServers {
    private static final String TEXT = "zero \0, Grüße, 😀";
    private static final Map<String, Object> VALUES =
            Map.of("flag", true, "b", (byte) -1, "s", (short) 2, "i", 3, "l", 4L, "f", 5.5f, "d", 6.5, "CC", "Grüße");

    private static final class Tripwire implements Serializable {
        private static final long serialVersionUID = 1;
        static final AtomicInteger READS = new AtomicInteger();

        private void readObject(ObjectInputStream in) {
            READS.incrementAndGet();
        }
    }

    Stream<Arguments> pairs() {
        return both().flatMap(from -> both().filter(
                        to -> to.isHoldfast == from.isHoldfast && (to.isHoldfast || to.library == from.library))
                .map(to -> Arguments.of(from, to)));
    }

    @ParameterizedTest
    @MethodSource("pairs")
    void shouldKeepEachKindOfMessage(Target from, Target to) throws Exception {
        Session session = from.connect(
                        from.library == JmsLibrary.OPENWIRE && to.library == JmsLibrary.QPID
                                ? "?jms.useCompression=true"
                                : "")
                .createSession();
        Session reading = to.session();
        String name = newName();
        MessageProducer producer = session.createProducer(session.createQueue(name));
        Message text = session.createTextMessage(TEXT);
        MapMessage map = session.createMapMessage();
        for (Map.Entry<String, Object> value : VALUES.entrySet()) {
            text.setObjectProperty(value.getKey(), value.getValue());
            map.setObject(value.getKey(), value.getValue());
        }
        text.setJMSCorrelationID("c".repeat(300));
        text.setJMSType("order");
        text.setJMSReplyTo(session.createTopic("replies"));
        byte[] large = new byte[3 << 20];
        new Random(1).nextBytes(large);
        BytesMessage bytes = session.createBytesMessage();
        bytes.writeBytes(large);
        StreamMessage stream = session.createStreamMessage();
        stream.writeChar('c');
        stream.writeString("s");
        stream.writeBytes(new byte[] {7});
        for (Message message : List.of(
                text,
                map,
                bytes,
                stream,
                session.createObjectMessage("object"),
                session.createTextMessage(),
                session.createTextMessage(""))) {
            producer.send(message, DeliveryMode.PERSISTENT, 7, 600_000);
        }

        MessageConsumer consumer = reading.createConsumer(
                reading.createQueue(name),
                "JMSCorrelationID IS NULL OR (JMSCorrelationID LIKE 'ccc%' AND CC = 'Grüße')");
        Message got = next(consumer);
        MapMessage gotMap = (MapMessage) next(consumer);
        assertThat(headers(got)).isEqualTo(headers(text));
        for (String key : VALUES.keySet()) {
            assertThat(got.getObjectProperty(key))
                    .isEqualTo(gotMap.getObject(key))
                    .isEqualTo(VALUES.get(key));
        }
        assertThat(next(consumer).getBody(byte[].class)).isEqualTo(large);
        StreamMessage gotStream = (StreamMessage) next(consumer);
        assertThat(List.of(gotStream.readObject(), gotStream.readObject(), gotStream.readObject()))
                .containsExactly('c', "s", new byte[] {7});
        assertThat(((ObjectMessage) next(consumer)).getObject()).isEqualTo("object");
        assertThat(texts(consumer, 2)).containsExactly(null, "");
    }

    private static List<Object> headers(Message message) throws JMSException {
        return List.of(
                text(message),
                message.getJMSMessageID(),
                message.getJMSCorrelationID(),
                message.getJMSType(),
                message.getJMSPriority(),
                message.getJMSDeliveryMode(),
                message.getJMSTimestamp(),
                message.getJMSExpiration(),
                ((Topic) message.getJMSReplyTo()).getTopicName(),
                ((Queue) message.getJMSDestination()).getQueueName());
    }

    /** The nodes run in this process, and so could load the class. */
    @ParameterizedTest
    @MethodSource("holdfast")
    void shouldNeverDeserializeAnObject(Target target) throws Exception {
        Session session = target.session();
        Queue queue = session.createQueue(newName());
        for (Target reader : holdfast().toList()) {
            session.createProducer(queue).send(session.createObjectMessage(new Tripwire()));
            try (Session reading = reader.session()) {
                assertThat(next(reading.createConsumer(reading.createQueue(queue.getQueueName()), "n IS NULL")))
                        .isInstanceOf(ObjectMessage.class);
            }
        }
        assertThat(Tripwire.READS).hasValue(0);
    }

    @ParameterizedTest
    @MethodSource("holdfast")
    void shouldExchangeMessagesWithStomp(Target target) throws Exception {
        Session session = target.session();
        Queue queue = session.createQueue(newName());
        String destination = "destination:/queue/" + queue.getQueueName();
        StompWire stomp = keep(StompWire.connected(cluster.stompAddress(2)));
        session.createProducer(queue).send(with(session, "from JMS", "n", 1));
        stomp.confirmed("SEND", "text", destination, "content-type:text/plain", "n:2");
        stomp.confirmed(
                "SEND", "forged", destination, "x-jms-body:amqp", "x-jms-amqp-sections:AAAA", "reply-to:?%", "n:3");

        stomp.confirmed("SUBSCRIBE", "", destination, "id:browser", "browser:true", "selector:n >= 2");
        assertThat(List.of(
                        stomp.next().body(), stomp.next().body(), stomp.next().header("browser")))
                .containsExactly("text", "forged", "end");
        assertThat(stomp.ask("SUBSCRIBE", "", destination, "id:bad", "selector:n >")
                        .body())
                .contains("at character 4");
        stomp.confirmed("SUBSCRIBE", "", destination, "id:low", "selector:n < 2");
        assertThat(stomp.next().body()).isEqualTo("from JMS");
        MessageConsumer consumer = session.createConsumer(queue);
        assertThat(texts(consumer, 1)).containsExactly("text");
        assertThat(next(consumer).getBody(byte[].class)).asString(UTF_8).isEqualTo("forged");
    }

    @Test
    void shouldShowStompNoHeadersThatItHasAddedForJms() throws Exception {
        StompWire stomp = new Target(JmsLibrary.OPENWIRE, true).stomp();
        String destination = "destination:/topic/" + newName();
        stomp.confirmed("SUBSCRIBE", "", destination, "id:1");

        stomp.confirmed("SEND", "text", destination, "own:1");

        assertThat(stomp.next().headers().keySet()).contains("own").noneMatch(name -> name.startsWith("x-jms-"));
    }
}

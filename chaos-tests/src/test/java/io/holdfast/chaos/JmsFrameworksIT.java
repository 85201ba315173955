package io.holdfast.chaos;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.common.base.Preconditions;
import io.holdfast.chaos.workload.JmsLibrary;
import jakarta.jms.JMSContext;
import jakarta.jms.Message;
import jakarta.jms.Queue;
import jakarta.jms.Session;
import java.lang.annotation.Target;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.activemq.ActiveMQConnectionFactory;
import org.apache.camel.CamelContext;
import org.apache.camel.ProducerTemplate;
import org.apache.camel.builder.RouteBuilder;
import org.apache.camel.component.jms.JmsComponent;
import org.apache.camel.impl.DefaultCamelContext;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.jms.annotation.EnableJms;
import org.springframework.jms.annotation.JmsListener;
import org.springframework.jms.config.DefaultJmsListenerContainerFactory;
import org.springframework.jms.connection.CachingConnectionFactory;
import org.springframework.jms.core.JmsTemplate;

/** Spring, Camel and rhea, with their default settings. */
class JmsFrameworksIT extends JmsServers {
    @EnableJms
    static class Listeners {
        final List<String> orders = new CopyOnWriteArrayList<>();

        @JmsListener(destination = "shout", concurrency = "3")
        String shout(String text) {
            return text.toUpperCase(Locale.ROOT);
        }

        @JmsListener(destination = "orders")
        void order(String text) {
            orders.add(text);
            Preconditions.checkState(orders.size() > 1, "the first attempt fails");
        }
    }

    @ParameterizedTest
    @MethodSource("both")
    void shouldServeJmsTemplate(Target target) throws Exception {
        JmsTemplate template = new JmsTemplate(target.factory());
        String queue = newName();
        for (String text : numbered(3)) {
            template.convertAndSend(queue, text, message -> {
                message.setJMSType("t" + text);
                return message;
            });
        }
        template.convertAndSend(queue, Map.of("n", 1));

        assertThat(template.receiveSelectedAndConvert(queue, "JMSType = 't1'")).isEqualTo("1");
        assertThat(Stream.generate(() -> template.receiveAndConvert(queue)).limit(3))
                .containsExactly("0", "2", Map.of("n", 1));
    }

    /** With the factories that Spring Boot makes. */
    @ParameterizedTest
    @MethodSource("both")
    void shouldServeJmsListeners(Target target) throws Exception {
        DefaultJmsListenerContainerFactory containers = new DefaultJmsListenerContainerFactory();
        containers.setConnectionFactory(target.factory());
        containers.setSessionTransacted(true);
        containers.setErrorHandler(expected -> {});
        AnnotationConfigApplicationContext spring = keep(new AnnotationConfigApplicationContext());
        spring.getBeanFactory().registerSingleton("jmsListenerContainerFactory", containers);
        spring.register(Listeners.class);
        spring.refresh();
        CachingConnectionFactory cached = new CachingConnectionFactory(target.factory());
        keep(cached::destroy);
        JmsTemplate template = new JmsTemplate(cached);

        template.convertAndSend("orders", "42");
        for (String word : List.of("a", "b", "c")) {
            assertThat(text(template.sendAndReceive("shout", session -> session.createTextMessage(word))))
                    .isEqualTo(word.toUpperCase(Locale.ROOT));
        }
        RunningCluster.await(
                "the second attempt",
                RunningCluster.PATIENCE,
                () -> spring.getBean(Listeners.class).orders.equals(List.of("42", "42")));
    }

    @ParameterizedTest
    @MethodSource("both")
    void shouldServeCamelsRequestAndReply(Target target) throws Exception {
        String service = "jms:" + newName();
        CamelContext camel = keep(new DefaultCamelContext());
        camel.addComponent("jms", JmsComponent.jmsComponent(target.factory()));
        RouteBuilder.addRoutes(
                camel,
                routes -> routes.from(service)
                        .process(exchange -> exchange.getMessage()
                                .setBody("re: " + exchange.getMessage().getBody())));
        camel.start();
        ProducerTemplate caller = camel.createProducerTemplate();

        for (String replies : List.of("", "?replyTo=" + newName())) {
            for (String text : numbered(2)) {
                assertThat(caller.requestBody(service + replies, text)).isEqualTo("re: " + text);
            }
        }
    }

    /** Camel's selector for a shared queue of replies names each open request. */
    @ParameterizedTest
    @MethodSource("both")
    void shouldTakeTheSelectorOfManyOpenRequests(Target target) throws Exception {
        Session session = target.session();
        Queue replies = session.createQueue(newName());
        List<String> ids = IntStream.range(0, 400)
                .mapToObj("Camel-0123456789ABCDE-%016X"::formatted)
                .toList();
        for (String id : List.of("another", ids.get(399))) {
            Message reply = session.createTextMessage(id);
            reply.setJMSCorrelationID(id);
            session.createProducer(replies).send(reply);
        }

        String selector = ids.stream().map("JMSCorrelationID='%s'"::formatted).collect(Collectors.joining(" OR "));

        assertThat(texts(session.createConsumer(replies, selector), 1)).containsExactly(ids.get(399));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldServeRhea(boolean isHoldfast, @TempDir Path folder) throws Exception {
        Path programs = Path.of("compat/jms/clients").toAbsolutePath();
        assumeTrue(Files.exists(programs.resolve("node_modules")), "needs npm ci in chaos-tests/compat/jms/clients");
        ProcessBuilder command = new ProcessBuilder(
                "node",
                programs.resolve("rhea.mjs").toString(),
                new Target(JmsLibrary.QPID, isHoldfast).address(),
                isHoldfast ? "holdfast" : "activemq");
        try (StartedProgram rhea = StartedProgram.start(command, folder, "rhea")) {
            rhea.await("(?m)^passed$");
        }
    }

    @Test
    void shouldRunTheProgramOfTheManual(@TempDir Path folder) throws Exception {
        DocumentedSection.of("protocols/jms.md", "Send and receive")
                .runJava(
                        folder,
                        "Orders",
                        List.of(ActiveMQConnectionFactory.class, JMSContext.class),
                        "tcp://" + cluster.openWireAddress(1));

        Session session = new Target(JmsLibrary.OPENWIRE, true).session();
        Queue orders = session.createQueue("new-orders");
        send(session, orders, "next");
        assertThat(texts(session.createConsumer(orders), 1)).containsExactly("next");
    }
}

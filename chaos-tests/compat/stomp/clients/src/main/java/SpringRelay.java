import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.springframework.messaging.Message;
import org.springframework.messaging.converter.StringMessageConverter;
import org.springframework.messaging.simp.SimpMessagingTemplate;
import org.springframework.messaging.simp.broker.BrokerAvailabilityEvent;
import org.springframework.messaging.simp.stomp.StompBrokerRelayMessageHandler;
import org.springframework.messaging.simp.stomp.StompCommand;
import org.springframework.messaging.simp.stomp.StompHeaderAccessor;
import org.springframework.messaging.support.ExecutorSubscribableChannel;
import org.springframework.messaging.support.MessageBuilder;

/** Checks a server with Spring's STOMP relay and its default settings. The arguments are the host and the port. It plays the browsers. */
public final class SpringRelay {
    private static final String RUN = UUID.randomUUID().toString();
    private static final String REGISTRY = "/topic/registry-" + RUN;

    private final ExecutorSubscribableChannel fromBrowsers = new ExecutorSubscribableChannel();
    private final ExecutorSubscribableChannel fromApplication = new ExecutorSubscribableChannel();
    private final SimpMessagingTemplate application = new SimpMessagingTemplate(fromApplication);
    private final BlockingQueue<Message<?>> toBrowsers = new LinkedBlockingQueue<>();
    private final BlockingQueue<Message<?>> toRegistry = new LinkedBlockingQueue<>();
    private final BlockingQueue<Boolean> availability = new LinkedBlockingQueue<>();
    private final StompBrokerRelayMessageHandler relay;

    private SpringRelay(String host, int port) {
        relay = new StompBrokerRelayMessageHandler(
                fromBrowsers,
                (message, timeout) -> headers(message).isHeartbeat() || toBrowsers.add(message),
                fromApplication,
                List.of("/topic", "/queue", "/exchange"));
        application.setMessageConverter(new StringMessageConverter());
        relay.setRelayHost(host);
        relay.setRelayPort(port);
        // Several application servers share their users in this way. The relay finds the handler by the destination of
        // MESSAGE.
        relay.setSystemSubscriptions(Map.of(REGISTRY, toRegistry::add));
        relay.setApplicationEventPublisher(
                event -> availability.add(((BrokerAvailabilityEvent) event).isBrokerAvailable()));
    }

    public static void main(String[] arguments) {
        try {
            new SpringRelay(arguments[0], Integer.parseInt(arguments[1])).run();
            System.out.println("passed");
            System.exit(0);
        } catch (InterruptedException | RuntimeException | AssertionError e) {
            e.printStackTrace();
            System.exit(1); // the relay's threads would keep the program running
        }
    }

    private void run() throws InterruptedException {
        relay.start();
        expect("the broker is available", true, next(availability));
        // The relay reports the broker as available before it subscribes.
        Message<?> users;
        do {
            application.convertAndSend(REGISTRY, "users");
            users = toRegistry.poll(1, TimeUnit.SECONDS);
        } while (users == null);
        expect("a system subscription", "users", body(users));

        browser("ann", StompCommand.CONNECT, "", "accept-version", "1.1,1.2", "heart-beat", "10000,10000");
        StompHeaderAccessor connected = headers(next(toBrowsers));
        expect(
                "a browser connects",
                "1.2 10000,10000",
                connected.getVersion() + " " + connected.getFirstNativeHeader("heart-beat"));

        String topic = "/topic/chat." + RUN;
        String own = "/queue/errors-user" + RUN;
        String direct = "/exchange/amq.direct/" + RUN;
        for (String destination : List.of(topic, own, direct)) {
            browser("ann", StompCommand.SUBSCRIBE, "", "id", destination, "destination", destination, "receipt", "r");
            expect(
                    "a subscription",
                    StompCommand.RECEIPT,
                    headers(next(toBrowsers)).getCommand());
            application.convertAndSend(destination, "grüße", Map.<String, Object>of("note", "a:b"));
            Message<?> message = next(toBrowsers);
            StompHeaderAccessor headers = headers(message);
            expect(
                    "a message of the application",
                    List.of("ann", destination, destination, "a:b", "grüße"),
                    List.of(
                            headers.getSessionId(),
                            headers.getSubscriptionId(),
                            headers.getDestination(),
                            headers.getFirstNativeHeader("note"),
                            body(message)));
        }
        browser("ann", StompCommand.SEND, "hello", "destination", topic);
        expect("a message of a browser", "hello", body(next(toBrowsers)));

        browser("bob", StompCommand.CONNECT, "", "accept-version", "1.2");
        next(toBrowsers);
        browser("bob", StompCommand.SUBSCRIBE, "", "id", "1", "destination", "/exchange/missing-" + RUN);
        expect("a refusal", "not_found", headers(next(toBrowsers)).getMessage());

        // The relay gives up its own connection after three heart-beats of 10 s are missing.
        expect("heart-beats keep the relay connected", null, availability.poll(35, TimeUnit.SECONDS));
        relay.stop();
    }

    private void browser(String session, StompCommand command, String body, String... namesAndValues) {
        StompHeaderAccessor headers = StompHeaderAccessor.create(command);
        headers.setSessionId(session);
        for (int i = 0; i < namesAndValues.length; i += 2) {
            headers.setNativeHeader(namesAndValues[i], namesAndValues[i + 1]);
            if (namesAndValues[i].equals("destination")) {
                headers.setDestination(namesAndValues[i + 1]);
            }
        }
        headers.setLeaveMutable(true);
        fromBrowsers.send(MessageBuilder.createMessage(body.getBytes(UTF_8), headers.getMessageHeaders()));
    }

    private static <T> T next(BlockingQueue<T> arriving) throws InterruptedException {
        T next = arriving.poll(2, TimeUnit.MINUTES);
        if (next == null) {
            throw new AssertionError("nothing has arrived");
        }
        return next;
    }

    private static StompHeaderAccessor headers(Message<?> message) {
        return StompHeaderAccessor.wrap(message);
    }

    private static String body(Message<?> message) {
        return new String((byte[]) message.getPayload(), UTF_8);
    }

    private static void expect(String what, Object expected, Object actual) {
        if (!Objects.equals(expected, actual)) {
            throw new AssertionError(what + ": expected " + expected + ", but got " + actual);
        }
        System.out.println("ok " + what);
    }
}

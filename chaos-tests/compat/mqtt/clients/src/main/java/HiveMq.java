import static java.nio.charset.StandardCharsets.UTF_8;

import com.hivemq.client.mqtt.MqttGlobalPublishFilter;
import com.hivemq.client.mqtt.datatypes.MqttQos;
import com.hivemq.client.mqtt.mqtt5.Mqtt5AsyncClient;
import com.hivemq.client.mqtt.mqtt5.Mqtt5Client;
import com.hivemq.client.mqtt.mqtt5.Mqtt5ClientBuilder;
import com.hivemq.client.mqtt.mqtt5.message.disconnect.Mqtt5DisconnectReasonCode;
import com.hivemq.client.mqtt.mqtt5.message.unsubscribe.unsuback.Mqtt5UnsubAckReasonCode;
import java.net.URI;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/** HiveMQ's client, with its default settings. It ends a connection at each packet that breaks the standard. Arguments as for mqttjs.mjs. */
public final class HiveMq {
    private static final List<String> NUMBERS =
            IntStream.range(0, 500).mapToObj(Integer::toString).toList();

    public static void main(String[] arguments) throws Exception {
        Mqtt5AsyncClient publisher = connect(arguments[0], new Inbox());
        keepsOrder(publisher, arguments[1]);
        sharesWork(publisher, arguments[0], arguments[1]);
        resumesOnAnotherServer(publisher, arguments[0], arguments[1]);
        leavesWill(arguments[0], arguments[1]);
        publisher.disconnect().join();
        System.out.println("passed");
        System.exit(0);
    }

    private static void keepsOrder(Mqtt5AsyncClient publisher, String address) throws Exception {
        Inbox inbox = new Inbox();
        Mqtt5AsyncClient subscriber = connect(address, inbox);
        subscribe(subscriber, "hive/numbers");
        for (MqttQos qos : MqttQos.values()) {
            publish(publisher, "hive/numbers", qos, NUMBERS);
            inbox.expect(NUMBERS);
        }
        Inbox.check(
                List.of(Mqtt5UnsubAckReasonCode.SUCCESS, Mqtt5UnsubAckReasonCode.NO_SUBSCRIPTIONS_EXISTED),
                subscriber
                        .unsubscribeWith()
                        .topicFilter("hive/numbers")
                        .addTopicFilter("hive/other")
                        .send()
                        .join()
                        .getReasonCodes());
        subscriber.disconnect().join();
    }

    private static void sharesWork(Mqtt5AsyncClient publisher, String first, String second) throws Exception {
        Inbox inbox = new Inbox();
        List<Mqtt5AsyncClient> members = List.of(connect(first, inbox), connect(second, inbox));
        members.forEach(member -> subscribe(member, "$share/workers/hive/jobs/+"));
        for (MqttQos qos : MqttQos.values()) {
            publish(publisher, "hive/jobs/" + qos.getCode(), qos, NUMBERS);
            Set<String> jobs = new HashSet<>();
            while (jobs.size() < NUMBERS.size()) {
                Inbox.check(true, jobs.add(inbox.next()));
            }
        }
        members.forEach(member -> member.disconnect().join());
    }

    private static void resumesOnAnotherServer(Mqtt5AsyncClient publisher, String first, String second)
            throws Exception {
        Inbox inbox = new Inbox();
        Mqtt5AsyncClient before = build(at(first).identifier("hive-device"), inbox);
        before.connectWith().sessionExpiryInterval(600).send().join();
        subscribe(before, "hive/commands");
        before.disconnect().join();
        publish(publisher, "hive/commands", MqttQos.EXACTLY_ONCE, NUMBERS);

        Mqtt5AsyncClient after = build(at(second).identifier("hive-device"), inbox);
        Inbox.check(true, after.connectWith().cleanStart(false).send().join().isSessionPresent());
        inbox.expect(NUMBERS);
        after.disconnect().join();
    }

    private static void leavesWill(String first, String second) throws Exception {
        Inbox inbox = new Inbox();
        subscribe(connect(second, inbox), "hive/status");
        Mqtt5AsyncClient device = at(first).buildAsync();
        device.connectWith()
                .sessionExpiryInterval(600)
                .willPublish()
                .topic("hive/status")
                .payload("offline".getBytes(UTF_8))
                .delayInterval(1)
                .applyWillPublish()
                .send()
                .join();
        device.disconnectWith()
                .reasonCode(Mqtt5DisconnectReasonCode.DISCONNECT_WITH_WILL_MESSAGE)
                .send()
                .join();
        inbox.expect(List.of("offline"));
    }

    /** The server assigns the client id. */
    private static Mqtt5AsyncClient connect(String address, Inbox inbox) {
        Mqtt5AsyncClient client = build(at(address), inbox);
        client.connect().join();
        return client;
    }

    private static Mqtt5ClientBuilder at(String address) {
        URI server = URI.create("tcp://" + address);
        return Mqtt5Client.builder().serverHost(server.getHost()).serverPort(server.getPort());
    }

    private static Mqtt5AsyncClient build(Mqtt5ClientBuilder builder, Inbox inbox) {
        Mqtt5AsyncClient client = builder.buildAsync();
        client.publishes(
                MqttGlobalPublishFilter.ALL, message -> inbox.add(new String(message.getPayloadAsBytes(), UTF_8)));
        return client;
    }

    private static void subscribe(Mqtt5AsyncClient client, String filter) {
        client.subscribeWith().topicFilter(filter).send().join();
    }

    private static void publish(Mqtt5AsyncClient client, String name, MqttQos qos, List<String> texts) {
        List<CompletableFuture<?>> answers = new ArrayList<>();
        texts.forEach(text -> answers.add(client.publishWith()
                .topic(name)
                .qos(qos)
                .payload(text.getBytes(UTF_8))
                .send()));
        answers.forEach(CompletableFuture::join);
    }
}

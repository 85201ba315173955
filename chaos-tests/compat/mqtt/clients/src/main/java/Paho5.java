import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.List;
import org.eclipse.paho.mqttv5.client.IMqttMessageListener;
import org.eclipse.paho.mqttv5.client.MqttAsyncClient;
import org.eclipse.paho.mqttv5.client.MqttClient;
import org.eclipse.paho.mqttv5.common.MqttMessage;
import org.eclipse.paho.mqttv5.common.MqttSubscription;
import org.eclipse.paho.mqttv5.common.packet.MqttProperties;
import org.eclipse.paho.mqttv5.common.packet.UserProperty;

/** Paho's client for MQTT 5, with its default settings. It uses topic aliases by itself. Arguments as for mqttjs.mjs. */
public final class Paho5 {
    public static void main(String[] arguments) throws Exception {
        Inbox inbox = new Inbox();
        IMqttMessageListener listener = (name, message) -> {
            MqttProperties got = message.getProperties();
            inbox.add(String.join(
                    " ",
                    name,
                    new String(message.getPayload(), UTF_8),
                    Integer.toString(message.getQos()),
                    got.getContentType(),
                    got.getResponseTopic(),
                    got.getUserProperties().get(0).getValue()));
        };
        // In version 1.2.5, the blocking client cannot subscribe with a listener, and this one needs a subscription id
        // for it.
        MqttAsyncClient subscriber = new MqttAsyncClient("tcp://" + arguments[1], "paho5-subscriber");
        subscriber.connect().waitForCompletion();
        MqttProperties withId = new MqttProperties();
        withId.setSubscriptionIdentifiers(List.of(0));
        subscriber
                .subscribe(new MqttSubscription("paho5/#", 2), null, null, listener, withId)
                .waitForCompletion();

        MqttClient publisher = new MqttClient("tcp://" + arguments[0], "paho5-publisher");
        publisher.connect();
        for (int qos = 0; qos <= 2; qos++) {
            for (int device = 0; device < 30; device++) {
                MqttProperties properties = new MqttProperties();
                properties.setContentType("text/plain");
                properties.setResponseTopic("answers/1");
                properties.setUserProperties(List.of(new UserProperty("unit", "°C")));
                publisher.publish("paho5/" + device, new MqttMessage("21".getBytes(UTF_8), qos, false, properties));
                inbox.expect(List.of("paho5/" + device + " 21 " + qos + " text/plain answers/1 °C"));
            }
        }
        publisher.disconnect();
        subscriber.disconnect().waitForCompletion();
        System.out.println("passed");
        System.exit(0);
    }
}

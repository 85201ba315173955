import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.List;
import org.eclipse.paho.client.mqttv3.IMqttDeliveryToken;
import org.eclipse.paho.client.mqttv3.MqttCallback;
import org.eclipse.paho.client.mqttv3.MqttClient;
import org.eclipse.paho.client.mqttv3.MqttConnectOptions;
import org.eclipse.paho.client.mqttv3.MqttException;
import org.eclipse.paho.client.mqttv3.MqttMessage;

/** Paho's client for MQTT 3.1.1, with its default settings. Arguments as for mqttjs.mjs. */
public final class Paho3 {
    public static void main(String[] arguments) throws Exception {
        MqttClient publisher = client("tcp://" + arguments[0], MqttClient.generateClientId(), new Inbox());
        publisher.connect();
        deliversAtEachQos(publisher, "tcp://" + arguments[1]);
        deliversAtEachQos(publisher, arguments[2]);
        resumesOnAnotherServer(publisher, "tcp://" + arguments[0], "tcp://" + arguments[1]);
        publisher.disconnect();
        System.out.println("passed");
        System.exit(0);
    }

    private static void deliversAtEachQos(MqttClient publisher, String url) throws Exception {
        publisher.publish("paho3/state", "on".getBytes(UTF_8), 1, true);
        Inbox inbox = new Inbox();
        MqttClient subscriber = client(url, MqttClient.generateClientId(), inbox);
        subscriber.connect();
        subscriber.subscribe(new String[] {"paho3/state", "paho3/+/temp"}, new int[] {1, 2});
        inbox.expect(List.of("paho3/state on 1 retained"));
        for (int qos = 0; qos <= 2; qos++) {
            publisher.publish("paho3/7/temp", "21".getBytes(UTF_8), qos, false);
            inbox.expect(List.of("paho3/7/temp 21 " + qos));
        }
        subscriber.disconnect();
    }

    private static void resumesOnAnotherServer(MqttClient publisher, String first, String second) throws Exception {
        MqttConnectOptions stored = new MqttConnectOptions();
        stored.setCleanSession(false);
        Inbox inbox = new Inbox();
        MqttClient before = client(first, "paho3-device", inbox);
        Inbox.check(false, before.connectWithResult(stored).getSessionPresent());
        before.subscribe("paho3/commands", 2);
        before.disconnect();
        before.close();
        for (String command : List.of("open", "close")) {
            publisher.publish("paho3/commands", command.getBytes(UTF_8), 2, false);
        }
        MqttClient after = client(second, "paho3-device", inbox);
        Inbox.check(true, after.connectWithResult(stored).getSessionPresent());
        inbox.expect(List.of("paho3/commands open 2", "paho3/commands close 2"));
        after.disconnect();
    }

    private static MqttClient client(String url, String id, Inbox inbox) throws MqttException {
        MqttClient client = new MqttClient(url, id);
        client.setCallback(new MqttCallback() {
            @Override
            public void messageArrived(String name, MqttMessage message) {
                inbox.add(name + " " + message + " " + message.getQos() + (message.isRetained() ? " retained" : ""));
            }

            @Override
            public void connectionLost(Throwable cause) {
                inbox.add(cause.toString());
            }

            @Override
            public void deliveryComplete(IMqttDeliveryToken token) {
                // The blocking client waits for it.
            }
        });
        return client;
    }
}

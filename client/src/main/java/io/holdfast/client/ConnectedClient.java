package io.holdfast.client;

/**
 * Who is at the other end of a connection. The client chooses its name and library, so treat them as untrusted text.
 *
 * @param protocol grpc, http, pubsub, kafka, amqp, stomp, mqtt, nats, rabbitmq-http, amqp10, openwire, nsq, nsq-http, rocketmq, pulsar, pulsar-http or schema
 * @param user empty if the client has no login
 * @param address host and port of the client
 * @param name such as a client id; empty if the client has sent none
 * @param namespace the virtual host in AMQP and STOMP; otherwise empty
 */
public record ConnectedClient(
        String connectionId,
        int node,
        String protocol,
        String user,
        String address,
        String name,
        String library,
        String namespace) {}

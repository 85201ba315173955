package io.holdfast.chaos.workload;

import io.holdfast.chaos.environment.Environment;
import java.io.IOException;
import javax.net.ssl.SSLContext;

/** The publisher and the channel of NSQ in the matrix. */
record NsqMatrixClients(Environment environment) implements MatrixDestination {
    private static final String CHANNEL = "nsq";
    private static final int READY = 200;

    private NsqSocket connect(int node) throws IOException {
        SSLContext tls = WorkloadTls.context(environment);
        NsqSocket socket = new NsqSocket(environment.nsqAddress(node), MatrixWorkload.TIMEOUT);
        if (tls != null) {
            socket.logIn(tls);
        }
        return socket;
    }

    void publish(int node, MatrixPublisher.Traffic traffic) throws Exception {
        try (NsqSocket socket = connect(node)) {
            traffic.sendWith((subject, value) -> socket.publish(MatrixWorkload.topicOf(subject), value));
        }
    }

    @Override
    public void create(int node) throws IOException {
        try (NsqSocket socket = connect(node)) {
            socket.subscribe(MatrixWorkload.TOPIC, CHANNEL, 0);
        }
    }

    @Override
    public void receive(int node, MatrixDestination.Inbox inbox) throws IOException {
        try (NsqSocket socket = connect(node)) {
            socket.subscribe(MatrixWorkload.TOPIC, CHANNEL, READY);
            while (inbox.wantsMore()) {
                Workload.pause(MatrixWorkload.POLL.toMillis());
                while (socket.hasFrame()) {
                    NsqSocket.Frame message = socket.next();
                    inbox.add(Long.parseLong(message.text()));
                    socket.finish(message);
                }
            }
        }
    }
}

package io.holdfast.node.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.consensus.Refusal;
import io.holdfast.node.request.RequestContext;
import io.holdfast.node.request.RequestStream;
import io.holdfast.node.request.ResponseStream;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.junit.jupiter.api.Test;

class GatewayStreamTest {
    private final Deque<Runnable> executor = new ArrayDeque<>();
    private final List<String> operated = new ArrayList<>();
    private final List<String> received = new ArrayList<>();
    private ResponseStream<String> client;
    private boolean isReady = true;

    private GatewayStream<String, String> open(boolean isPaced) {
        return new GatewayStream<>(
                (context, to) -> operation(to, isPaced),
                RequestContext.ofNode(1),
                executor::add,
                new GatewayStream.Receiver<>() {
                    @Override
                    public void receive(String response) {
                        received.add(response);
                    }

                    @Override
                    public void ended(Refusal failure) {
                        received.add(failure == null ? "end" : failure.message());
                    }

                    @Override
                    public boolean isReady() {
                        return isReady;
                    }
                });
    }

    private RequestStream<String> operation(ResponseStream<String> to, boolean isPaced) {
        client = to;
        if (isPaced) {
            to.requestManually();
            to.request(1);
        }
        to.onReady(() -> operated.add("ready: " + to.isReady()));
        to.onCancel(() -> operated.add("cancel"));
        return new RequestStream<>() {
            @Override
            public void receive(String request) {
                operated.add(request);
            }

            @Override
            public void halfClose() {
                operated.add("half close");
            }
        };
    }

    @Test
    void shouldPassMessagesInOrderWhenTheOperationAsks() {
        GatewayStream<String, String> stream = open(true);
        stream.send("open");
        stream.send("credit");
        assertThat(operated).containsExactly("open");

        client.request(2);
        stream.send("settle");
        stream.halfClose();
        assertThat(operated).as("not on the thread that asks").containsExactly("open");
        executor.remove().run();

        assertThat(operated).containsExactly("open", "credit", "settle", "half close");
    }

    @Test
    void shouldPassMessagesAtOnceToAnOperationThatDoesNotAsk() {
        GatewayStream<String, String> stream = open(false);
        stream.send("open");
        stream.send("credit");

        assertThat(operated).containsExactly("open", "credit");
    }

    @Test
    void shouldBeAsReadyAsItsReceiver() {
        GatewayStream<String, String> stream = open(false);
        isReady = false;
        assertThat(client.isReady()).isFalse();

        isReady = true;
        stream.resume();

        assertThat(operated).containsExactly("ready: true");
    }

    @Test
    void shouldDropEverythingOnceCancelled() {
        GatewayStream<String, String> stream = open(true);
        stream.send("open");
        stream.send("credit");

        stream.cancel();
        stream.cancel();
        client.request(1);
        client.send("late");
        client.end();

        assertThat(executor).isEmpty();
        assertThat(operated).containsExactly("open", "cancel");
        assertThat(received).isEmpty();
    }

    @Test
    void shouldEndOnce() {
        GatewayStream<String, String> stream = open(false);
        client.send("record");

        client.fail(Refusal.invalid("wrong"));
        client.end();
        stream.send("late");
        stream.cancel();

        assertThat(received).containsExactly("record", "wrong");
        assertThat(operated).isEmpty();
    }
}

package io.holdfast.protocols.queues.channel;

import com.google.protobuf.ByteString;
import io.holdfast.node.message.BrokerChannel;
import io.holdfast.node.message.BrokerDeclarations;
import io.holdfast.node.message.BrokerMessage;
import io.holdfast.node.message.BrokerSession;
import io.holdfast.node.message.BrowsedPage;
import io.holdfast.node.message.ConsumerConnection;
import io.holdfast.node.message.ConsumerOptions;
import io.holdfast.node.message.DeclaredView;
import io.holdfast.node.message.HeldMessage;
import io.holdfast.node.message.MessageProperties;
import io.holdfast.node.message.MessageReceiver;
import io.holdfast.node.message.QueueConsumer;
import io.holdfast.node.request.RequestContext;
import io.holdfast.v1.Binding;
import io.holdfast.v1.Start;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** A broker whose calls complete when a test says so. */
public final class ScriptedBroker {
    /** What has taken effect, in short. */
    public final List<String> calls = new ArrayList<>();

    public final List<CompletableFuture<BrokerSession.Published>> publishes = new ArrayList<>();
    /** Of declarations, consumers and commits. */
    public final List<CompletableFuture<Object>> requests = new ArrayList<>();

    public CompletableFuture<Void> pause;
    public ConsumerOptions options;
    public MessageReceiver receiver;

    public final BrokerSession session = new BrokerSession() {
        @Override
        public DeclaredView view() {
            return new DeclaredView() {
                @Override
                public boolean hasQueue(String name) {
                    return true;
                }

                @Override
                public List<Binding> bindingsTo(String queue) {
                    return List.of();
                }

                @Override
                public boolean mayPublishTo(String queue) {
                    return true;
                }

                @Override
                public Runnable watch(String prefix, Watcher watcher) {
                    return () -> {};
                }
            };
        }

        @Override
        public BrokerDeclarations declarations() {
            return (BrokerDeclarations) Proxy.newProxyInstance(
                    getClass().getClassLoader(),
                    new Class<?>[] {BrokerDeclarations.class},
                    (proxy, method, arguments) -> request(method.getName() + " "
                            + arguments[0].toString().strip().replace('\n', ' ')));
        }

        @Override
        public BrokerChannel newChannel(ConsumerConnection connection) {
            return new Channel();
        }

        @Override
        public CompletableFuture<Void> close() {
            return CompletableFuture.completedFuture(null);
        }
    };

    @SuppressWarnings("unchecked") // the test completes it with the right type
    private <T> CompletableFuture<T> request(String call) {
        calls.add(call);
        CompletableFuture<Object> result = new CompletableFuture<>();
        requests.add(result);
        return (CompletableFuture<T>) (CompletableFuture<?>) result;
    }

    public CompletableFuture<Object> lastRequest() {
        return requests.get(requests.size() - 1);
    }

    public HeldMessage held(String name, int bodyBytes) {
        return new HeldMessage() {
            @Override
            public BrokerMessage message() {
                return new BrokerMessage(
                        "", name, MessageProperties.NONE, Map.of(), ByteString.copyFrom(new byte[bodyBytes]));
            }

            @Override
            public int deliveryCount() {
                return 1;
            }

            @Override
            public void settle(Verdict verdict) {
                calls.add(verdict + " " + name);
            }
        };
    }

    private final class Channel implements BrokerChannel {
        @Override
        public CompletableFuture<BrowsedPage> browse(
                RequestContext context, String queue, String token, int messagesMax) {
            return request("browse " + token);
        }

        @Override
        public CompletableFuture<Void> accept(String queue, int partition, List<Long> offsets, boolean isCumulative) {
            throw new UnsupportedOperationException();
        }

        @Override
        public CompletableFuture<?> include(String queue, int partition, Start from) {
            throw new UnsupportedOperationException();
        }

        @Override
        public CompletableFuture<?> exclude(String queue, int partition, int consumersMax) {
            throw new UnsupportedOperationException();
        }

        @Override
        public CompletableFuture<?> checkMayConsume(String queue) {
            return CompletableFuture.completedFuture(null);
        }

        @Override
        public CompletableFuture<?> checkMayBrowse(String queue) {
            return CompletableFuture.completedFuture(null);
        }

        @Override
        public CompletableFuture<BrokerSession.Published> publish(BrokerMessage message, @Nullable String sendId) {
            calls.add("publish " + message.routingKey());
            CompletableFuture<BrokerSession.Published> result = new CompletableFuture<>();
            publishes.add(result);
            return result;
        }

        @Override
        public CompletableFuture<Void> pause() {
            return pause == null || pause.isDone() ? null : pause;
        }

        @Override
        public CompletableFuture<Void> synced() {
            return CompletableFuture.completedFuture(null);
        }

        @Override
        public CompletableFuture<QueueConsumer> consume(String queue, ConsumerOptions asked, MessageReceiver to) {
            options = asked;
            receiver = to;
            return request("consume " + queue);
        }

        @Override
        public CompletableFuture<Optional<GetResult>> get(String queue) {
            return request("get " + queue);
        }

        @Override
        public CompletableFuture<List<BrokerSession.Published>> commit(
                List<BrokerMessage> messages, List<HeldMessage> accepted) {
            return request("commit "
                    + messages.stream().map(BrokerMessage::routingKey).toList() + " "
                    + accepted.stream().map(held -> held.message().routingKey()).toList());
        }

        @Override
        public CompletableFuture<Void> close() {
            calls.add("close");
            return CompletableFuture.completedFuture(null);
        }
    }
}

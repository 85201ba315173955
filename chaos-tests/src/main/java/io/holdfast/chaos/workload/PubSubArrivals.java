package io.holdfast.chaos.workload;

import com.google.pubsub.v1.PubsubMessage;
import com.google.pubsub.v1.StreamingPullResponse;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.holdfast.chaos.history.History;

/**
 * Notes in each message how long the history was when it arrived. With exactly-once delivery, Google's client holds messages until all earlier
 * receipts are answered, and lets their deadlines expire meanwhile. So the receiver can get one that another subscriber has acknowledged since.
 */
record PubSubArrivals(History history) implements ClientInterceptor {
    private static final String ATTRIBUTE = "arrival";

    static long of(PubsubMessage message) {
        return Long.parseLong(message.getAttributesOrThrow(ATTRIBUTE));
    }

    @Override
    public <Q, R> ClientCall<Q, R> interceptCall(MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
        return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
            @Override
            public void start(Listener<R> listener, Metadata headers) {
                super.start(
                        new SimpleForwardingClientCallListener<>(listener) {
                            @Override
                            public void onMessage(R response) {
                                super.onMessage(noted(response));
                            }
                        },
                        headers);
            }
        };
    }

    @SuppressWarnings("unchecked") // the copy has the class of the response
    private <R> R noted(R response) {
        if (!(response instanceof StreamingPullResponse pulled)) {
            return response;
        }
        String arrival = Long.toString(history.length());
        StreamingPullResponse.Builder copy = pulled.toBuilder();
        copy.getReceivedMessagesBuilderList()
                .forEach(one -> one.getMessageBuilder().putAttributes(ATTRIBUTE, arrival));
        return (R) copy.build();
    }
}

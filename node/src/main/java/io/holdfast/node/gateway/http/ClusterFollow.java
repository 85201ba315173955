package io.holdfast.node.gateway.http;

import com.google.common.base.CharMatcher;
import com.google.common.base.Splitter;
import com.google.protobuf.util.Durations;
import io.holdfast.consensus.FutureFailures;
import io.holdfast.consensus.Refusal;
import io.holdfast.node.gateway.GatewayContext;
import io.holdfast.node.request.Errors;
import io.holdfast.node.request.Operation;
import io.holdfast.node.request.RequestContext;
import io.holdfast.v1.ClusterEvent;
import io.holdfast.v1.ClusterServiceGrpc;
import io.holdfast.v1.ListEventsRequest;
import io.holdfast.v1.ListEventsResponse;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Sends the events of the cluster, one after the other. At most one request is under way at a time. */
final class ClusterFollow {
    /** Shorter than the silence after which programs give up a connection. */
    private static final com.google.protobuf.Duration WAIT = Durations.fromSeconds(5);

    private static final long RETRY_MS = 1_000;
    private static final MessageJson JSON = new MessageJson(RecordFormat.TEXT);
    private static final int ALL = Integer.MAX_VALUE;

    private final GatewayContext gateway;
    private final Operation<ListEventsRequest, ListEventsResponse> list;
    private final RequestContext context;
    private final EventStream stream;
    private Position position;
    /** The next request asks for events after this number. */
    private long after;
    /** Events that the next response repeats. */
    private int known;

    /**
     * Where a client is. Several events can have the same number.
     *
     * @param number of the last event that the client has received
     * @param count of the events with this number that it has received
     */
    record Position(long number, int count) {
        /**
         * @param text an id; the number of an event, of which all are known; or nothing
         * @throws Refusal if it is something else
         */
        static Position of(String text) {
            List<String> parts = Splitter.on('.').splitToList(text);
            try {
                if (text.isEmpty()) {
                    return new Position(0, 0);
                }
                if (CharMatcher.inRange('0', '9').or(CharMatcher.is('.')).matchesAllOf(text) && parts.size() <= 2) {
                    return new Position(
                            Long.parseLong(parts.get(0)), parts.size() == 1 ? ALL : Integer.parseInt(parts.get(1)));
                }
            } catch (NumberFormatException tooLarge) {
                // is refused below
            }
            throw Refusal.invalid("send the id of the last event that you have received: this is none");
        }

        Position next(long eventNumber) {
            return new Position(eventNumber, eventNumber == number ? count + 1 : 1);
        }

        String id() {
            return number + "." + count;
        }
    }

    ClusterFollow(GatewayContext gateway, RequestContext context, Position position, EventStream stream) {
        this.gateway = gateway;
        this.list = gateway.operations().unary(ClusterServiceGrpc.getListEventsMethod());
        this.context = context;
        this.position = position;
        // All events with a number appear together. Only a client whose connection broke can have received some of
        // them.
        this.known = position.count == ALL ? 0 : position.count;
        this.after = known == 0 ? position.number : position.number - 1;
        this.stream = stream;
    }

    /** Reads what follows, and goes on until the client has gone. */
    void read() {
        if (stream.closed().isDone()) {
            return;
        }
        if (!stream.isReady()) {
            readLater();
            return;
        }
        ListEventsRequest request =
                ListEventsRequest.newBuilder().setAfter(after).setWait(WAIT).build();
        CompletableFuture<ListEventsResponse> response =
                FutureFailures.caught(() -> list.run(context.withDeadline(RequestContext.DEADLINE_DEFAULT), request));
        response.whenCompleteAsync(
                (found, failure) -> {
                    if (failure == null) {
                        send(found.getEventsList());
                        read();
                    } else {
                        failed(Errors.ofRead(failure));
                    }
                },
                gateway.executor());
    }

    private void send(List<ClusterEvent> events) {
        StringBuilder text = new StringBuilder();
        for (ClusterEvent event : events) {
            if (known > 0 && event.getNumber() == position.number) {
                known--;
            } else {
                position = position.next(event.getNumber());
                text.append(Event.of(position.id(), JSON.bytes(event)));
            }
            after = event.getNumber();
        }
        known = 0;
        stream.send(text.isEmpty() ? Event.HEARTBEAT : text.toString());
    }

    private void failed(Refusal refusal) {
        if (refusal.isTemporary()) {
            readLater();
        } else {
            stream.send(Event.last(refusal));
            stream.end();
        }
    }

    private void readLater() {
        gateway.timer().schedule(() -> gateway.executor().execute(this::read), RETRY_MS, TimeUnit.MILLISECONDS);
    }
}

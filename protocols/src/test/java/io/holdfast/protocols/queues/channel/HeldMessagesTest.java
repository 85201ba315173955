package io.holdfast.protocols.queues.channel;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.holdfast.node.message.BrokerMessage;
import io.holdfast.node.message.HeldMessage;
import io.holdfast.node.message.HeldMessage.Verdict;
import io.holdfast.node.message.MessageProperties;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class HeldMessagesTest {
    private final AtomicLong nanos = new AtomicLong();
    private final HeldMessages held = new HeldMessages(nanos::get);
    private final List<String> events = new ArrayList<>();
    private final HeldMessages.Holder never = held.newHolder(HeldMessages.FOREVER, () -> events.add("never"));

    private List<HeldMessage> hold(String name, HeldMessages.Holder holder) {
        HeldMessage message = new HeldMessage() {
            @Override
            public BrokerMessage message() {
                return new BrokerMessage("", name, MessageProperties.NONE, Map.of(), ByteString.EMPTY);
            }

            @Override
            public int deliveryCount() {
                return 1;
            }

            @Override
            public void settle(Verdict verdict) {
                events.add(verdict + " " + name);
            }
        };
        return held.hold(List.of(message), holder, false);
    }

    @Test
    void shouldReleaseWhatIsUnsettledOnCloseAndWhatComesLater() {
        hold("settled", never).get(0).settle(Verdict.ACCEPT);
        hold("open", never);

        held.close();

        assertThat(hold("late", never)).isEmpty();
        assertThat(events).containsExactly("ACCEPT settled", "RELEASE open", "RELEASE late");
    }

    @Test
    void shouldNotReleaseAMessageThatIsSettledLater() {
        CompletableFuture<Verdict> verdict = new CompletableFuture<>();
        hold("leaving", never).get(0).settleWhen(verdict);

        held.close();
        verdict.complete(Verdict.ACCEPT);

        assertThat(events).containsExactly("ACCEPT leaving");
    }

    @Test
    void shouldEndTheConsumerBeforeItReleasesOverdueMessages() {
        HeldMessages.Holder holder = held.newHolder(100, () -> events.add("ended"));
        hold("patient", never);
        hold("old", holder);
        nanos.set(50);
        hold("young", holder);

        nanos.set(101);
        held.releaseOverdue();

        assertThat(events).containsExactly("ended", "RELEASE old");
    }
}

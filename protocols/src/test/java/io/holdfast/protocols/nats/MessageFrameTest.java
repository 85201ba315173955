package io.holdfast.protocols.nats;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.node.subject.live.LiveMessage;
import io.holdfast.protocols.nats.headers.HeaderSupport;
import io.holdfast.record.LogRecord;
import io.holdfast.record.RecordHeader;
import io.holdfast.subject.Subject;
import java.util.List;
import org.junit.jupiter.api.Test;

class MessageFrameTest {
    private static LiveMessage large(RecordHeader... headers) {
        return new LiveMessage(Subject.parse("a"), null, new LogRecord(0, null, new byte[100_000], List.of(headers)));
    }

    @Test
    void shouldBuildALargeFrameOnceForAllSubscribers() {
        LiveMessage message = large();

        MessageFrame frame = MessageFrame.of(message, HeaderSupport.UTF_8);

        assertThat(MessageFrame.of(message, HeaderSupport.UTF_8)).isSameAs(frame);
        assertThat(MessageFrame.of(message, HeaderSupport.NONE)).isSameAs(frame);
        assertThat(MessageFrame.of(large(), HeaderSupport.UTF_8)).isNotSameAs(frame);
    }

    @Test
    void shouldNotShareALargeFrameWithAClientThatKnowsNoHeaders() {
        LiveMessage message = large(new RecordHeader("k", new byte[] {'v'}));

        assertThat(MessageFrame.of(message, HeaderSupport.UTF_8).head()).startsWith('H');
        assertThat(MessageFrame.of(message, HeaderSupport.NONE).head()).startsWith('M');
    }
}

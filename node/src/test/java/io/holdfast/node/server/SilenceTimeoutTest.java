package io.holdfast.node.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.embedded.EmbeddedChannel;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

class SilenceTimeoutTest {
    private final AtomicBoolean mayBeSilent = new AtomicBoolean();
    private final EmbeddedChannel channel = new EmbeddedChannel(new SilenceTimeout(mayBeSilent::get));

    private boolean isOpenAfter(int seconds) {
        channel.advanceTimeBy(seconds, TimeUnit.SECONDS);
        channel.runPendingTasks();
        channel.runPendingTasks();
        return channel.isOpen();
    }

    @Test
    void shouldCloseASilentConnection() {
        channel.freezeTime();
        assertThat(isOpenAfter(30)).isTrue();
        channel.writeInbound("the answer to a ping");

        assertThat(isOpenAfter(39)).isTrue();
        assertThat(isOpenAfter(2)).isFalse();
    }

    @Test
    void shouldWaitForABlockingHandler() {
        mayBeSilent.set(true);
        assertThat(isOpenAfter(300)).isTrue();

        mayBeSilent.set(false);

        assertThat(isOpenAfter(41)).isFalse();
    }
}

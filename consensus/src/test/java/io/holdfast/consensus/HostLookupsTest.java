package io.holdfast.consensus;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.DefaultEventLoop;
import io.netty.channel.EventLoop;
import io.netty.util.concurrent.Future;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class HostLookupsTest {
    private static final InetAddress ADDRESS = InetAddress.getLoopbackAddress();

    private final EventLoop loop = new DefaultEventLoop();
    private final CompletableFuture<List<InetAddress>> slowAnswer = new CompletableFuture<>();
    private final List<String> asked = new CopyOnWriteArrayList<>();
    private final HostLookups lookups = new HostLookups("test-lookup", host -> {
        asked.add(host);
        return host.startsWith("slow") ? slowAnswer.join() : List.of(ADDRESS);
    });

    @AfterEach
    void stop() {
        slowAnswer.complete(List.of());
        loop.shutdownGracefully();
    }

    private Future<InetSocketAddress> resolve(String host) {
        return loop.submit(() -> lookups.getResolver(loop).resolve(InetSocketAddress.createUnresolved(host, 7401)))
                .syncUninterruptibly()
                .getNow();
    }

    @Test
    void shouldResolveANameWhileOthersGetNoAnswer() throws Exception {
        List<Future<InetSocketAddress>> slow = IntStream.range(0, 1_000)
                .mapToObj(i -> resolve("slow-" + i % 20))
                .toList();

        assertThat(resolve("quick").get()).isEqualTo(new InetSocketAddress(ADDRESS, 7401));
        assertThat(slow).noneMatch(Future::isDone);

        slowAnswer.complete(List.of());
        assertThat(slow).allMatch(one -> one.awaitUninterruptibly().cause() instanceof UnknownHostException);
        assertThat(asked).hasSize(21);
    }

    @Test
    void shouldAskAgainBecauseAnAddressCanChange() {
        lookups.addresses("quick").join();
        lookups.addresses("quick").join();

        assertThat(asked).containsExactly("quick", "quick");
    }

    @Test
    void shouldNotLookUpANumericAddress() throws Exception {
        for (String host : List.of("127.0.0.2", "::1", "[::1]")) {
            assertThat(lookups.addresses(host)).isCompletedWithValue(List.of(InetAddress.getByName(host)));
        }
        assertThat(asked).isEmpty();
    }
}

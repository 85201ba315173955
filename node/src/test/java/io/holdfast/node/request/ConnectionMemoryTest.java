package io.holdfast.node.request;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.consensus.memory.MemoryBudget;
import io.holdfast.consensus.memory.MemoryShare;
import io.holdfast.consensus.memory.MemoryUse;
import io.holdfast.node.request.ConnectionMemory.Account;
import io.holdfast.node.request.ConnectionMemory.Port;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class ConnectionMemoryTest {
    private static final Principal ANNA = Principal.ofUser("anna");
    private static final int CHANNEL_BYTES = 2 << 10;

    private final MemoryShare share = new MemoryBudget(512 << 20, 0, Runnable::run).share(MemoryUse.CONNECTIONS);
    private final ConnectionMemory memory = new ConnectionMemory(share);
    private final List<Account> open = new ArrayList<>();

    @AfterEach
    void shouldReleaseEverything() {
        assertThat(share.used()).isLessThanOrEqualTo(share.bytesMax());
        open.forEach(Account::close);
        open.get(0).release(CHANNEL_BYTES); // a channel can end after its connection
        assertThat(share.used()).isZero();
    }

    private Port port(int number, int connectionsMax) {
        return memory.port(number, connectionsMax, 6 << 10, true);
    }

    /** Each with a channel and a consumer. */
    private void connect(Port port, Principal user, int count) {
        for (int i = 0; i < count; i++) {
            Account account = port.accept();
            open.add(account);
            account.admit(user);
            account.take(CHANNEL_BYTES);
            account.take(CHANNEL_BYTES);
        }
    }

    @Test
    void shouldHoldTenThousandClientsButLeaveRoomForOtherPorts() {
        Port port = port(1, 100_000);
        connect(port, Principal.ANONYMOUS, 10_000);

        assertThatThrownBy(() -> connect(port, Principal.ANONYMOUS, 5_000)).hasMessageContaining("its heap");
        connect(port(2, 100), Principal.ANONYMOUS, 100);
    }

    @Test
    void shouldLeaveConnectionsOfAPortToOtherUsers() {
        Port port = port(1, 64);
        connect(port, ANNA, 60);

        assertThatThrownBy(() -> connect(port, ANNA, 1)).hasMessageContaining("'anna'");
        connect(port, Principal.ofUser("bert"), 3);
        open.remove(0).close();
        connect(port, ANNA, 1);
    }

    @Test
    void shouldServeOrdinaryClientsBesideThoseWithManyChannels() {
        Port port = port(1, 8_000);
        connect(port, ANNA, 100);

        assertThatThrownBy(() -> open.forEach(one -> IntStream.range(0, 2_000).forEach(i -> one.take(CHANNEL_BYTES))))
                .hasMessageContaining("fewer channels");
        connect(port, ANNA, 1_000);
    }
}

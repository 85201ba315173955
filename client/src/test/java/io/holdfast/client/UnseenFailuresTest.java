package io.holdfast.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

class UnseenFailuresTest {
    private final SendLedger ledger = new SendLedger();

    @Test
    void shouldRememberAFailureForWhichItHasNoRoom() {
        SendLedger.Input old = ledger.receive();
        fail("first sender");
        for (int i = 0; i < 2000; i++) {
            ledger.receive();
            fail("second sender");
        }
        assertThatThrownBy(() -> ledger.failures().report("second sender"::equals))
                .hasMessageContaining("more than one");

        assertThat(ledger.resultsOf(old).join()).isPresent();
        assertThatThrownBy(() -> ledger.failures().report("first sender"::equals))
                .hasMessageContaining("first sender");
        ledger.failures().report(sender -> true);
        SendLedger.Input later = ledger.receive();
        ledger.sending();
        assertThat(ledger.resultsOf(later).join()).isEmpty();
    }

    private void fail(String sender) {
        new SendFuture<Void>(ledger, sender, new Warning("expected by the test"))
                .failing(HoldfastException.notApplied(ErrorReason.TOPIC_FULL, sender));
    }
}

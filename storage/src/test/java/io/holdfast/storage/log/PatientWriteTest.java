package io.holdfast.storage.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import org.junit.jupiter.api.Test;

class PatientWriteTest {
    private int calls;

    @Test
    void shouldRepeatAWriteUntilTheDiskHasRoom() throws IOException {
        assertThat(PatientWrite.of(() -> failTimes(3, new IOException("No space left on device"))))
                .isEqualTo(7);
    }

    @Test
    void shouldGiveUpIfTheDiskStaysFull() {
        IOException full = new IOException("No space left on device");

        assertThatThrownBy(() -> PatientWrite.of(() -> failTimes(Integer.MAX_VALUE, full)))
                .isSameAs(full);
    }

    @Test
    void shouldNotRepeatAWriteToAClosedFile() {
        assertThatThrownBy(() -> PatientWrite.of(() -> failTimes(1, new ClosedChannelException())))
                .isInstanceOf(ClosedChannelException.class);
    }

    private long failTimes(int times, IOException failure) throws IOException {
        if (calls++ < times) {
            throw failure;
        }
        return 7;
    }
}

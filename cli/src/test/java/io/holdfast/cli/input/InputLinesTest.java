package io.holdfast.cli.input;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.InputStream;
import org.junit.jupiter.api.Test;

class InputLinesTest {
    /** With less memory than the line has bytes. */
    @Test
    void shouldPassOverALineThatIsTooLong() throws Exception {
        long size = 5_000_000_000L;
        InputStream input = new InputStream() {
            private long at;

            @Override
            public int read() {
                throw new UnsupportedOperationException();
            }

            @Override
            public int read(byte[] into, int from, int length) {
                int count = (int) Math.min(length, size + 3 - at);
                for (int i = 0; i < count && at + i >= size - length; i++) {
                    into[from + i] = (byte) (at + i < size ? 'x' : at + i == size ? '\n' : 'y');
                }
                at += count;
                return count == 0 ? -1 : count;
            }
        };
        InputLines lines = new InputLines(input, () -> 1_000);
        assertThat(lines.next()).isEqualTo(new InputLines.Line(1, null, size));
        assertThat(lines.next())
                .extracting(InputLines.Line::number, InputLines.Line::size)
                .containsExactly(2L, 2L);
        assertThat(lines.next()).isNull();
    }
}

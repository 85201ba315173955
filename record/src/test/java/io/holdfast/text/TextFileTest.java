package io.holdfast.text;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.Charset;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

class TextFileTest {
    @Test
    void shouldReadTheSameTextInEveryEncodingAndWithEveryLineEnd() throws IOException {
        for (String text : List.of("", "a", "a: m\u00fcller\n\n" + "x\ud83d\ude00".repeat(9000) + "\n")) {
            for (String encoding : List.of("UTF-8", "UTF-16LE", "UTF-16BE")) {
                for (String mark : List.of("", "\uFEFF")) {
                    for (String end : List.of("\n", "\r\n", "\r")) {
                        byte[] saved = (mark + text.replace("\n", end)).getBytes(Charset.forName(encoding));

                        assertThat(read(saved)).as(encoding).isEqualTo(text);
                    }
                }
            }
        }
    }

    @Test
    void shouldNameTheEncodingAsTheCause() {
        assertThatThrownBy(() -> read("a\n# caf\u00e9\n".getBytes(ISO_8859_1)))
                .hasMessage("save f as UTF-8: line 2 has another encoding, such as Windows-1252");
        assertThatThrownBy(() -> read("ab\n\nc\0d\0".getBytes(UTF_8))).hasMessageContaining("line 3 has a zero byte");
        assertThatThrownBy(() -> read("\uFEFFa".getBytes(Charset.forName("UTF-32LE"))))
                .hasMessageContaining("UTF-32");
        assertThatThrownBy(() -> read(Arrays.copyOf("\uFEFFabc".getBytes(UTF_16LE), 7)))
                .hasMessageContaining("not valid UTF-16");
    }

    @Test
    void shouldRefuseAnEndlessInput() {
        InputStream endless = new InputStream() {
            @Override
            public int read() {
                return 'x';
            }

            @Override
            public int read(byte[] into, int offset, int length) {
                Arrays.fill(into, offset, offset + length, (byte) 'x');
                return length;
            }
        };

        assertThatThrownBy(() -> TextFile.read(endless, "f", 1)).hasMessageStartingWith("f has more than 1 MiB");
    }

    private static String read(byte[] bytes) throws IOException {
        return TextFile.read(new ByteArrayInputStream(bytes), "f", 1);
    }
}

package io.holdfast.node.log;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.holdfast.record.HeaderNames;
import io.holdfast.v1.Header;
import io.holdfast.v1.Record;
import org.junit.jupiter.api.Test;

class RecordConversionTest {
    private static Header header(String name, String value) {
        return Header.newBuilder()
                .setName(name)
                .setValue(ByteString.copyFromUtf8(value))
                .build();
    }

    private static Record stored(Record record) {
        return RecordConversion.toApi(RecordConversion.toLog(record, 0));
    }

    @Test
    void shouldReplaceTheHeaderByTheFieldAndKeepARecordThatIsSentAgain() {
        Record read = stored(Record.newBuilder()
                .addHeaders(header(HeaderNames.SUBJECT, "other"))
                .setSubject("orders.eu")
                .setMessageId("1")
                .build());

        assertThat(read.getSubject()).isEqualTo("orders.eu");
        assertThat(read.getHeadersList())
                .containsExactly(header(HeaderNames.SUBJECT, "orders.eu"), header(HeaderNames.MESSAGE_ID, "1"));
        assertThat(stored(read)).isEqualTo(read);
    }

    @Test
    void shouldShowAnInvalidSubjectOnlyAsAHeader() {
        Header invalid = header(HeaderNames.SUBJECT, "orders..eu");

        Record read = stored(Record.newBuilder().addHeaders(invalid).build());

        assertThat(read.getSubject()).isEmpty();
        assertThat(read.getHeadersList()).containsExactly(invalid);
    }
}

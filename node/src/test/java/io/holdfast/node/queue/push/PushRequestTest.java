package io.holdfast.node.queue.push;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.util.Timestamps;
import io.holdfast.internal.v1.GroupRow;
import io.holdfast.node.message.RecordAttributes;
import io.holdfast.v1.Delivery;
import io.holdfast.v1.PushFormat;
import io.holdfast.v1.Record;
import io.holdfast.v1.StoredRecord;
import java.io.IOException;
import java.util.Arrays;
import org.apache.hc.client5.http.classic.methods.HttpPost;
import org.apache.hc.core5.http.Header;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.ObjectMapper;

class PushRequestTest {
    private static final ObjectMapper JSON = new ObjectMapper();

    static PushRequest request(String url, PushFormat format, Record.Builder record) {
        GroupRow.Builder group = GroupRow.newBuilder().setName("mail");
        group.getConfigBuilder().getPushBuilder().setEndpoint(url).setFormat(format);
        return new PushRequest(
                group.build(),
                Delivery.newBuilder()
                        .setFailureCount(2)
                        .setRecord(StoredRecord.newBuilder()
                                .setOffset(7)
                                .setAppendTime(Timestamps.fromMillis(1500))
                                .setRecord(record))
                        .build());
    }

    private static HttpPost http(PushFormat format, String... headers) {
        Record.Builder record =
                Record.newBuilder().setKey(ByteString.copyFromUtf8("k")).setValue(ByteString.copyFromUtf8("hello"));
        for (int i = 0; i < headers.length; i += 2) {
            record.addHeaders(RecordAttributes.header(headers[i], headers[i + 1]));
        }
        return request("http://localhost:81?a=%20é", format, record).toHttp();
    }

    @Test
    void shouldWrapAsPubSubDoes() throws IOException {
        HttpPost request = http(PushFormat.PUSH_FORMAT_WRAPPED, "region", "eu");

        assertThat(request.getRequestUri()).isEqualTo("/?a=%20%C3%A9");
        assertThat(request.getFirstHeader("content-type").getValue()).isEqualTo("application/json");
        assertThat(JSON.readTree(new String(request.getEntity().getContent().readAllBytes(), UTF_8)))
                .isEqualTo(JSON.readTree("""
                {"deliveryAttempt": 3, "subscription": "mail", "message": {
                  "attributes": {"region": "eu"}, "data": "aGVsbG8=", "orderingKey": "k",
                  "messageId": "100000000000007", "message_id": "100000000000007",
                  "publishTime": "1970-01-01T00:00:01.500Z", "publish_time": "1970-01-01T00:00:01.500Z"}}
                """));
    }

    @Test
    void shouldSendOnlyTheValueIfRaw() throws IOException {
        HttpPost request = http(PushFormat.PUSH_FORMAT_RAW, "region", "eu");

        assertThat(new String(request.getEntity().getContent().readAllBytes(), UTF_8))
                .isEqualTo("hello");
        assertThat(request.getHeaders()).extracting(Header::getName).containsOnly("user-agent", "content-type");
    }

    @Test
    void shouldAddHeadersAndMetadata() {
        assertThat(http(
                                PushFormat.PUSH_FORMAT_RAW_WITH_HEADERS,
                                "region",
                                "eu",
                                "empty",
                                "",
                                "Content-Type",
                                "text/plain")
                        .getHeaders())
                .extracting(Header::toString)
                .containsOnly(
                        "user-agent: Holdfast",
                        "Content-Type: text/plain",
                        "region: eu",
                        "empty: ",
                        "x-goog-pubsub-subscription-name: mail",
                        "x-goog-pubsub-message-id: 100000000000007",
                        "x-goog-pubsub-publish-time: 1970-01-01T00:00:01.500Z",
                        "x-goog-pubsub-ordering-key: k");
    }

    @ParameterizedTest(name = "{index}")
    @ValueSource(
            strings = {
                "Content-Length=0",
                "Transfer_Encoding=chunked",
                "HOST=other",
                "Connection=close",
                "Authorization=x",
                "X-Forwarded-For=x",
                "x-goog-pubsub-other=1",
                "a=b\r\nc: d",
                "a=b\0c",
                "a\r\nb=c",
                "a b=c",
                "é=c",
                "=c"
            })
    void shouldLeaveOutReservedAndInvalidHeaders(String header) {
        PushFormat format = PushFormat.PUSH_FORMAT_RAW_WITH_HEADERS;

        assertThat(Arrays.toString(http(format, header.split("=")).getHeaders()))
                .isEqualTo(Arrays.toString(http(format).getHeaders()));
    }
}

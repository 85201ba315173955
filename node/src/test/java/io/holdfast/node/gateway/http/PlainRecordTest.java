package io.holdfast.node.gateway.http;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.util.Timestamps;
import io.holdfast.consensus.Refusal;
import io.holdfast.node.gateway.EmbeddedGateways;
import io.holdfast.v1.PublishRequest;
import io.holdfast.v1.Record;
import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import java.util.List;
import org.junit.jupiter.api.Test;

class PlainRecordTest {
    private static RequestHead head(String query, String type) {
        DefaultHttpHeaders headers = new DefaultHttpHeaders();
        headers.set("Content-Type", type);
        return RequestHead.of(HttpMethod.POST, "/v1/topics/a/records" + query, headers, EmbeddedGateways.socket());
    }

    private static Record record(String query, byte[] body) {
        RequestHead head = head(query, "text/plain");
        return PlainRecord.request(PublishRequest.getDescriptor(), head, body)
                .build(PublishRequest.getDefaultInstance(), ReadableValues.of(head))
                .getRecords(0);
    }

    private static boolean isPlain(String type, String body) throws Exception {
        return PlainRecord.is(
                RouteTest.calls().stream()
                        .filter(call -> call.getName().equals("Publish"))
                        .findFirst()
                        .orElseThrow(),
                head("", type),
                body.getBytes(UTF_8));
    }

    @Test
    void shouldStoreTheBodyAsItIs() {
        byte[] body = {0, -1, '\n', '{'};
        Record record = record("?key=k%20%C3%A4&messageId=7&priority=9&ttl=5s", body);
        assertThat(record.getValue().toByteArray()).isEqualTo(body);
        assertThat(record.getKey().toStringUtf8()).isEqualTo("k \u00e4");
        assertThat(record.getMessageId()).isEqualTo("7");
        assertThat(record.getPriority()).isEqualTo(9);
        assertThat(record.getTtl().getSeconds()).isEqualTo(5);
        assertThat(record("", new byte[0]).hasValue()).isTrue();
    }

    @Test
    void shouldReadTheAddressAsUtf8() {
        String asSent = new String("?key=m\u00fcller \u00e0".replace(' ', '+').getBytes(UTF_8), ISO_8859_1);
        assertThat(record(asSent, new byte[1]).getKey().toStringUtf8()).isEqualTo("m\u00fcller \u00e0");
        for (String latin1 : List.of("?key=m\u00fcller", "?key=m%FCller")) {
            assertThatThrownBy(() -> record(latin1, new byte[1])).hasMessageContaining("not UTF-8");
        }
    }

    @Test
    void shouldDelayFromNow() {
        long before = System.currentTimeMillis();
        long at = Timestamps.toMillis(record("?delay=90s", new byte[1]).getDeliverAt());
        assertThat(at).isBetween(before + 90_000, System.currentTimeMillis() + 90_000);
        assertThatThrownBy(() -> record("?delay=soon", new byte[1])).isInstanceOf(Refusal.class);
    }

    @Test
    void shouldNotGuessWhatTheBodyIs() throws Exception {
        assertThat(isPlain("text/plain", "{}")).isTrue();
        assertThat(isPlain("application/cloudevents+json", "{}")).isTrue();
        assertThat(isPlain("Application/JSON; charset=utf-8", "hello")).isFalse();
        assertThat(isPlain("application/x-www-form-urlencoded", "{\"records\":[]}"))
                .isFalse();
        for (String type : List.of("", "application/x-www-form-urlencoded", "multipart/form-data; boundary=x")) {
            assertThatThrownBy(() -> isPlain(type, "hello")).isInstanceOf(Problems.HttpRefusal.class);
        }
    }
}

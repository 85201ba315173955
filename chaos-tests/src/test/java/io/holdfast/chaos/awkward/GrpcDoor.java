package io.holdfast.chaos.awkward;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Timestamp;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.holdfast.testing.EmbeddedNode;
import io.holdfast.v1.Header;
import io.holdfast.v1.LogServiceGrpc;
import io.holdfast.v1.PublishRequest;
import io.holdfast.v1.ReadRequest;
import io.holdfast.v1.Record;
import io.holdfast.v1.Start;
import io.holdfast.v1.TopicPartition;
import java.time.Instant;
import java.util.List;
import java.util.Map;

/** Generated stubs, as programs in other languages use them. */
final class GrpcDoor implements Door {
    private final ManagedChannel channel;

    GrpcDoor(EmbeddedNode node) {
        channel = NettyChannelBuilder.forTarget(node.address()).usePlaintext().build();
    }

    @Override
    public void write(String topic, List<Content> records) {
        PublishRequest.Builder request = PublishRequest.newBuilder().setTopic(topic);
        for (Content content : records) {
            Instant time = Instant.ofEpochMilli(content.timestampMs());
            Record.Builder record = request.addRecordsBuilder()
                    .setEventTime(Timestamp.newBuilder()
                            .setSeconds(time.getEpochSecond())
                            .setNanos(time.getNano()));
            if (content.key() != null) {
                record.setKey(ByteString.fromHex(content.key()));
            }
            if (content.value() != null) {
                record.setValue(ByteString.fromHex(content.value()));
            }
            for (Content.Attribute attribute : content.headers()) {
                Header.Builder header = record.addHeadersBuilder().setName(attribute.name());
                if (attribute.value() == null) {
                    header.setNoValue(true);
                } else {
                    header.setValue(ByteString.fromHex(attribute.value()));
                }
            }
        }
        assertThat(LogServiceGrpc.newBlockingStub(channel)
                        .publish(request.build())
                        .getResultsList())
                .noneMatch(result -> result.hasError());
    }

    @Override
    public Map<String, Reading> readings() {
        return Map.of(
                "gRPC read",
                (count, topic) -> LogServiceGrpc.newBlockingStub(channel)
                        .read(ReadRequest.newBuilder()
                                .setPartition(TopicPartition.newBuilder().setTopic(topic))
                                .setStart(Start.newBuilder().setEarliest(true))
                                .build())
                        .getRecordsList()
                        .stream()
                        .map(stored -> content(stored.getRecord()))
                        .toList());
    }

    private static Content content(Record record) {
        Timestamp time = record.getEventTime();
        return new Content(
                hex(record.hasKey(), record.getKey()),
                hex(record.hasValue(), record.getValue()),
                record.getHeadersList().stream()
                        .map(one -> new Content.Attribute(one.getName(), hex(!one.getNoValue(), one.getValue())))
                        .toList(),
                Instant.ofEpochSecond(time.getSeconds(), time.getNanos()).toEpochMilli());
    }

    private static String hex(boolean isPresent, ByteString bytes) {
        return isPresent ? Content.hex(bytes.toByteArray()) : null;
    }

    @Override
    public void close() {
        channel.shutdownNow();
    }
}

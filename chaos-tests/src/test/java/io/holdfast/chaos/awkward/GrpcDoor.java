package io.holdfast.chaos.awkward;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Timestamp;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.holdfast.testing.EmbeddedNode;
import io.holdfast.v1.Header;
import io.holdfast.v1.LogServiceGrpc;
import io.holdfast.v1.PublishMessagesRequest;
import io.holdfast.v1.PublishRequest;
import io.holdfast.v1.ReadRequest;
import io.holdfast.v1.Record;
import io.holdfast.v1.Start;
import io.holdfast.v1.SubjectServiceGrpc;
import io.holdfast.v1.SubscribeRequest;
import io.holdfast.v1.SubscribeResponse;
import io.holdfast.v1.TopicPartition;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Iterator;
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
        records.forEach(content -> request.addRecords(record(content)));
        assertThat(LogServiceGrpc.newBlockingStub(channel)
                        .publish(request.build())
                        .getResultsList())
                .noneMatch(result -> result.hasError());
    }

    private static Record.Builder record(Content content) {
        Instant time = Instant.ofEpochMilli(content.timestampMs());
        Record.Builder record = Record.newBuilder()
                .setEventTime(
                        Timestamp.newBuilder().setSeconds(time.getEpochSecond()).setNanos(time.getNano()));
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
        return record;
    }

    void publishMessages(String subject, List<Content> records) {
        PublishMessagesRequest.Builder request = PublishMessagesRequest.newBuilder();
        records.forEach(content -> request.addRecords(record(content).setSubject(subject)));
        assertThat(SubjectServiceGrpc.newBlockingStub(channel)
                        .publishMessages(request.build())
                        .getResultsList())
                .allMatch(result -> result.hasStored());
    }

    List<Content> subscribe(int count, String filter) {
        Iterator<SubscribeResponse> responses = SubjectServiceGrpc.newBlockingStub(channel)
                .subscribe(SubscribeRequest.newBuilder()
                        .addSubjects(filter)
                        .setStart(Start.newBuilder().setEarliest(true))
                        .build());
        List<Content> records = new ArrayList<>();
        while (records.size() < count) {
            responses.next().getMessagesList().forEach(message -> records.add(content(message.getRecord())));
        }
        return records;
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

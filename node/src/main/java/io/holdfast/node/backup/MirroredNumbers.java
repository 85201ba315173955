package io.holdfast.node.backup;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.holdfast.consensus.ProducerIdSpace;
import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.metadata.Mirrors;
import io.holdfast.consensus.partition.PartitionReplica;
import io.holdfast.consensus.producer.ProducerTable;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.internal.v1.MirrorNumbers;
import io.holdfast.internal.v1.StoredNumber;
import io.holdfast.internal.v1.StoredNumbers;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.node.log.AppendValidator;
import io.holdfast.node.request.NodeContext;
import io.holdfast.node.request.RequestContext;
import io.holdfast.v1.CopyNumbersRequest;
import io.holdfast.v1.CopyNumbersResponse;
import io.holdfast.v1.MirrorServiceGrpc;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** Gives the partitions of a read-only topic the last numbers that their producers have at the source. Any thread. */
record MirroredNumbers(NodeContext node, AppendValidator appends) {
    static StoredNumbers of(PartitionReplica replica, TopicRow topic) {
        return replica.ask(ProducerTable.TYPE, table -> table.numbers(topic.getDeduplicatesSince()));
    }

    CompletableFuture<CopyNumbersResponse> copy(RequestContext context, CopyNumbersRequest request) {
        GroupId partition = node.state().group(request.getPartition());
        TopicRow topic = node.state().topic(request.getPartition().getTopic(), partition.topicId());
        Mirrors.checkEpoch(topic, request.getEpoch());
        MirrorNumbers command = MirrorNumbers.newBuilder()
                .setEpoch(request.getEpoch())
                .setNumbers(copied(request.getNumbers(), topic))
                .build();
        return node.forwarder()
                .run(
                        context,
                        partition,
                        () -> write(appends.leaderReplica(partition), topic, command)
                                .thenApply(ok -> CopyNumbersResponse.newBuilder()
                                        .setHeader(node.headers().header())
                                        .build()),
                        leader -> MirrorServiceGrpc.newFutureStub(leader).copyNumbers(request));
    }

    private static StoredNumbers.Builder copied(ByteString bytes, TopicRow topic) {
        StoredNumbers.Builder copied = StoredNumbers.newBuilder();
        checked(bytes)
                .forEach((id, number) -> copied.putByProducer(
                        id,
                        StoredNumber.newBuilder()
                                .setLast(number.getLast())
                                .setEndOffset(number.getEndOffset())
                                .setDeduplicatesSince(topic.getDeduplicatesSince())
                                .setCopied(true)
                                .build()));
        return copied;
    }

    private static Map<Long, StoredNumber> checked(ByteString bytes) {
        try {
            Map<Long, StoredNumber> numbers = StoredNumbers.parseFrom(bytes).getByProducerMap();
            if (numbers.size() <= ProducerTable.COPIED_NUMBERS_MAX
                    && numbers.keySet().stream()
                            .allMatch(
                                    id -> id >= ProducerIdSpace.NAMED_FROM && id < ProducerIdSpace.DEAD_LETTERS_FROM)) {
                return numbers;
            }
        } catch (InvalidProtocolBufferException e) {
            // It gets the same refusal as other damage.
        }
        throw Refusal.invalid("send the numbers as DescribeMirror or TakeCut has returned them: these are not valid");
    }

    /** Numbers that have not changed do not wake the partition. */
    private CompletableFuture<Void> write(PartitionReplica replica, TopicRow topic, MirrorNumbers command) {
        return replica.quietBarrier()
                .thenComposeAsync(
                        ok -> of(replica, topic).equals(command.getNumbers())
                                ? CompletableFuture.allOf()
                                : CompletableFuture.allOf(replica.commands().copy(command)),
                        node.executor());
    }
}

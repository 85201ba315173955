package io.holdfast.node.thinclient;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.metadata.TopicKeys;
import io.holdfast.internal.v1.ProducerToken;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.node.config.NodeConfig.Limits;
import io.holdfast.node.log.LogServices;
import io.holdfast.node.log.MessageLimits;
import io.holdfast.node.request.Errors;
import io.holdfast.node.request.NodeContext;
import java.util.concurrent.CompletableFuture;

/** Makes and reads the tokens of producers. A token grants nothing: a client could send the same values with Publish. Any thread. */
final class ProducerTokens {
    /** A producer gets a new id at this epoch. The rest of the 31 bits is for sequences that its client skips. */
    private static final int EPOCH_OF_RENEWAL = 1 << 30;

    private final NodeContext node;
    private final LogServices log;

    ProducerTokens(NodeContext node, LogServices log) {
        this.node = node;
        this.log = log;
    }

    static ProducerToken parse(ByteString bytes) {
        try {
            ProducerToken token = ProducerToken.parseFrom(bytes);
            if (token.getProducerId() <= 0
                    || token.getKeysVersionsCount() == 0
                    || token.getSubjectsCount() > TokenRules.SUBJECTS_MAX
                    || token.getSplittingList().contains(0)) {
                throw notAToken();
            }
            return token;
        } catch (InvalidProtocolBufferException e) {
            throw notAToken();
        }
    }

    private static Refusal notAToken() {
        return Refusal.invalid("send the producer of the latest response unchanged, or none: this one is not valid");
    }

    /** Each request has an epoch of its own. So a partition recognizes a repeated batch, and fences one that comes after a later request. */
    static int epoch(ProducerToken token, long sequence) {
        long epoch = sequence - token.getFirstSequence();
        if (epoch < 0 || epoch >= Integer.MAX_VALUE) {
            throw Refusal.invalid("raise the sequence by 1 for each request: this producer began at "
                    + token.getFirstSequence() + ", and the request has " + sequence);
        }
        return (int) epoch;
    }

    CompletableFuture<ProducerToken> create(TopicRow topic, long sequence) {
        return log.newProducerId().handle((id, failure) -> {
            if (failure != null) {
                throw Errors.ofRead(failure);
            }
            return describing(topic)
                    .setProducerId(id)
                    .setFirstSequence(sequence)
                    .build();
        });
    }

    /** The token for the request after this one. Never fails, because the records of this one may be stored. */
    CompletableFuture<ProducerToken> next(ProducerToken token, long sequence) {
        TopicRow topic = node.state().image().topic(token.getTopicId());
        if (topic == null) {
            return CompletableFuture.completedFuture(token);
        }
        ProducerToken same = describing(topic)
                .setProducerId(token.getProducerId())
                .setFirstSequence(token.getFirstSequence())
                .build();
        return epoch(token, sequence) < EPOCH_OF_RENEWAL
                ? CompletableFuture.completedFuture(same)
                : create(topic, sequence).exceptionally(triedAgainNextTime -> same);
    }

    private ProducerToken.Builder describing(TopicRow topic) {
        ProducerToken.Builder token = ProducerToken.newBuilder()
                .setClusterId(node.state().publicClusterId())
                .setTopicId(topic.getTopicId())
                .setRecordBytesMax(
                        MessageLimits.of(topic.getConfig(), node.config().limits())
                                .recordBytes())
                .addAllSubjects(TokenRules.subjectsOf(topic))
                .setBatchBytesMax(batchBytesMax(topic));
        for (int p = 0; p < topic.getAssignmentsCount(); p++) {
            token.addKeysVersions(topic.getAssignments(p).getKeysVersion());
            if (TopicKeys.isSplitting(topic.getAssignments(p))) {
                token.addSplitting(p);
            }
        }
        return token;
    }

    /** For a batch of several records. */
    int batchBytesMax(TopicRow topic) {
        Limits limits = node.config().limits();
        return Math.min(
                limits.batchBytesMax(),
                MessageLimits.of(topic.getConfig(), limits).batchBytes());
    }
}

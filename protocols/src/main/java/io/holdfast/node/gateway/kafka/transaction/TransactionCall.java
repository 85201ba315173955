package io.holdfast.node.gateway.kafka.transaction;

import io.holdfast.consensus.Refusal;
import io.holdfast.node.gateway.kafka.wire.ClientSoftware;
import io.holdfast.node.gateway.kafka.wire.KafkaApi;
import io.holdfast.node.gateway.kafka.wire.KafkaErrors;
import io.holdfast.node.request.Errors;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.ItemError;
import io.holdfast.v1.TransactionRef;
import java.util.Map;

/**
 * A request of a transactional Kafka producer. Its kind, its version and its client decide how it names the transaction, and which error it
 * gets.
 */
public record TransactionCall(KafkaApi api, short version, ClientSoftware client) {
    /** The versions of KIP-890, from which each transaction has an epoch of its own. */
    private static final Map<KafkaApi, Integer> EPOCH_PER_TRANSACTION =
            Map.of(KafkaApi.PRODUCE, 12, KafkaApi.END_TXN, 5, KafkaApi.TXN_OFFSET_COMMIT, 5);

    private static final Map<KafkaApi, Integer> KNOWS_PRODUCER_FENCED = Map.of(
            KafkaApi.INIT_PRODUCER_ID, 4,
            KafkaApi.ADD_PARTITIONS_TO_TXN, 2,
            KafkaApi.ADD_OFFSETS_TO_TXN, 2,
            KafkaApi.END_TXN, 2);

    public TransactionRef transaction(String id, long producerId, short epoch) {
        return TransactionRef.newBuilder()
                .setId(id)
                .setProducerId(producerId)
                .setEpoch(epoch)
                .setKeepsEpoch(!isFrom(EPOCH_PER_TRANSACTION))
                .build();
    }

    private boolean isFrom(Map<KafkaApi, Integer> versions) {
        return version >= versions.getOrDefault(api, Integer.MAX_VALUE);
    }

    /** For a call to a coordinator. Clients look for it again after a temporary failure. */
    public short code(Throwable failure) {
        Refusal refusal = Errors.refusal(failure);
        return code(refusal.reason(), refusal.facts(), KafkaErrors.ofCoordinator(failure, KafkaErrors.NOT_COORDINATOR));
    }

    /** @param otherwise for a refusal that is not about the transaction */
    public short code(ItemError error, short otherwise) {
        return code(error.getReason(), error.getMetadataMap(), otherwise);
    }

    private short code(ErrorReason reason, Map<String, String> facts, short otherwise) {
        return switch (reason) {
            case ERROR_REASON_PRODUCER_FENCED ->
                isFrom(KNOWS_PRODUCER_FENCED) ? KafkaErrors.PRODUCER_FENCED : KafkaErrors.INVALID_PRODUCER_EPOCH;
            case ERROR_REASON_TRANSACTION_EXPIRED -> expired();
            case ERROR_REASON_TRANSACTION_NOT_OPEN -> KafkaErrors.INVALID_TXN_STATE;
            case ERROR_REASON_TRANSACTION_NOT_FOUND -> KafkaErrors.INVALID_PRODUCER_ID_MAPPING;
            case ERROR_REASON_PERMISSION_DENIED -> KafkaErrors.ofDenied(facts);
            default -> otherwise;
        };
    }

    /**
     * Kafka says that the producer is fenced, which ends it. These codes let it abort and continue. Streams is the exception: it replaces a
     * fenced producer, and stops after the other codes.
     */
    private short expired() {
        if (client.isStreams()) {
            return KafkaErrors.INVALID_PRODUCER_EPOCH;
        }
        if (api == KafkaApi.PRODUCE) {
            // Only Java's producer survives an old epoch (KIP-588). librdkafka resets its sequences only as an unknown
            // producer.
            return client.isJava() ? KafkaErrors.INVALID_PRODUCER_EPOCH : KafkaErrors.UNKNOWN_PRODUCER_ID;
        }
        if (isFrom(EPOCH_PER_TRANSACTION)) {
            return KafkaErrors.TRANSACTION_ABORTABLE;
        }
        return api == KafkaApi.TXN_OFFSET_COMMIT ? KafkaErrors.ILLEGAL_GENERATION : KafkaErrors.UNKNOWN_PRODUCER_ID;
    }
}

package io.holdfast.client;

import io.holdfast.v1.AdoptTierRequest;
import io.holdfast.v1.GetTierRequest;
import io.holdfast.v1.GetTierResponse;
import io.holdfast.v1.SetTierRequest;
import io.holdfast.v1.TierServiceGrpc;
import io.holdfast.v1.TierStore;

/** The store to which topics with a {@linkplain TopicConfig#hasLocalLimit local limit} move their older records. Thread-safe. */
public final class TierAdmin {
    private final UnaryCalls calls;

    TierAdmin(UnaryCalls calls) {
        this.calls = calls;
    }

    /**
     * Chooses the store, if all running nodes can use it. Its place cannot change while it has objects of topics.
     *
     * @param place {@code s3://BUCKET/PREFIX}, or the absolute path of a folder that all nodes share
     * @param endpoint the URL of a server that is compatible with S3; empty for AWS or a folder
     */
    public void set(String place, String endpoint) {
        SetTierRequest request = SetTierRequest.newBuilder()
                .setStore(TierStore.newBuilder().setPlace(place).setEndpoint(endpoint))
                .build();
        calls.repeat(TierServiceGrpc::newBlockingStub, service -> service.setTier(request));
    }

    public TierStatus status() {
        GetTierResponse tier = calls.repeat(
                TierServiceGrpc::newBlockingStub, service -> service.getTier(GetTierRequest.getDefaultInstance()));
        return new TierStatus(
                tier.getStore().getPlace(),
                tier.getStore().getEndpoint(),
                tier.getTopicsList(),
                tier.getDeletedTopics(),
                tier.getAwaitsAdoption());
    }

    /**
     * Lets a cluster whose metadata were recovered delete the objects from before the recovery, when it no longer needs them. Never call it
     * on a copy of a cluster that still runs.
     */
    public void adopt() {
        calls.repeat(
                TierServiceGrpc::newBlockingStub, service -> service.adoptTier(AdoptTierRequest.getDefaultInstance()));
    }
}

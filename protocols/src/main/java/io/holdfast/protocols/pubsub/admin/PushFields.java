package io.holdfast.protocols.pubsub.admin;

import com.google.pubsub.v1.PushConfig;
import io.holdfast.consensus.Refusal;
import io.holdfast.protocols.pubsub.resource.ResourceName;
import io.holdfast.v1.PushFormat;
import io.holdfast.v1.QueueConfig;
import java.util.Set;

/** Translates the push config of a Pub/Sub subscription to that of a queue group, and back. The core checks the endpoint. */
final class PushFields {
    private static final String VERSION = "x-goog-version";

    /** Both name the same format. */
    private static final Set<String> VERSIONS = Set.of("v1", "v1beta2");

    private PushFields() {}

    static void read(PushConfig push, ResourceName subscription, QueueConfig.Builder config) {
        TopicFields.refuseIf(push.hasOidcToken(), "OIDC tokens for push");
        push.getAttributesMap().forEach((name, value) -> {
            TopicFields.refuseIf(name.equals(VERSION) && value.equals("v1beta1"), "the push format v1beta1");
            if (!name.equals(VERSION) || !VERSIONS.contains(value)) {
                throw Refusal.invalid("use only the attribute " + VERSION + " in push_config, with the value v1");
            }
        });
        if (push.getPushEndpoint().isEmpty()) {
            config.clearPush();
            return;
        }
        PushFormat raw = push.getNoWrapper().getWriteMetadata()
                ? PushFormat.PUSH_FORMAT_RAW_WITH_HEADERS
                : PushFormat.PUSH_FORMAT_RAW;
        config.setPush(io.holdfast.v1.PushConfig.newBuilder()
                .setEndpoint(push.getPushEndpoint())
                .setFormat(push.hasNoWrapper() ? raw : PushFormat.PUSH_FORMAT_WRAPPED)
                .setSubscription(subscription.toString()));
    }

    static PushConfig write(QueueConfig config) {
        if (!config.hasPush()) {
            return PushConfig.getDefaultInstance();
        }
        PushFormat format = config.getPush().getFormat();
        PushConfig.Builder shown = PushConfig.newBuilder()
                .setPushEndpoint(config.getPush().getEndpoint())
                .putAttributes(VERSION, "v1");
        if (format == PushFormat.PUSH_FORMAT_RAW || format == PushFormat.PUSH_FORMAT_RAW_WITH_HEADERS) {
            shown.getNoWrapperBuilder().setWriteMetadata(format == PushFormat.PUSH_FORMAT_RAW_WITH_HEADERS);
        }
        return shown.build();
    }
}

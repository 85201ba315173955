package io.holdfast.node.queue;

import io.holdfast.consensus.Refusal;
import io.holdfast.node.config.PushHosts;
import io.holdfast.node.request.PushSecrets;
import io.holdfast.v1.PushConfig;
import io.holdfast.v1.PushFormat;
import java.net.URI;
import java.net.URISyntaxException;

/** Validates a group's push setting, and fills in defaults. */
final class PushConfigs {
    private static final int ENDPOINT_BYTES_MAX = 2048;
    private static final int SUBSCRIPTION_BYTES_MAX = 512;
    private static final int PORT_MAX = 65_535;

    private PushConfigs() {}

    static PushConfig complete(PushConfig push) {
        if (push.getEndpointBytes().size() > ENDPOINT_BYTES_MAX) {
            throw Refusal.invalid("shorten push.endpoint to at most " + ENDPOINT_BYTES_MAX + " bytes");
        }
        checkEndpoint(push.getEndpoint());
        if (push.getSubscriptionBytes().size() > SUBSCRIPTION_BYTES_MAX) {
            throw Refusal.invalid("shorten push.subscription to at most " + SUBSCRIPTION_BYTES_MAX + " bytes");
        }
        if (push.getFormat() == PushFormat.UNRECOGNIZED) {
            throw Refusal.invalid("choose a push.format that this version knows");
        }
        return push.getFormat() == PushFormat.PUSH_FORMAT_UNSPECIFIED
                ? push.toBuilder().setFormat(PushFormat.PUSH_FORMAT_WRAPPED).build()
                : push;
    }

    static void checkAllowed(PushConfig push, PushHosts hosts) {
        URI endpoint = URI.create(complete(push).getEndpoint());
        if (!hosts.allows(endpoint)) {
            throw Refusal.invalid(PushHosts.advice(endpoint));
        }
    }

    /** The refusals do not repeat the URL, because it may contain a secret. */
    private static void checkEndpoint(String endpoint) {
        PushSecrets.checkWhole(endpoint);
        URI url;
        try {
            url = new URI(endpoint);
        } catch (URISyntaxException e) {
            throw Refusal.invalid("correct the URL in push.endpoint: " + e.getReason());
        }
        boolean isHttp = "http".equalsIgnoreCase(url.getScheme()) || "https".equalsIgnoreCase(url.getScheme());
        if (!isHttp || url.getHost() == null || url.getPort() == 0 || url.getPort() > PORT_MAX) {
            throw Refusal.invalid("set push.endpoint to a URL such as https://HOST/PATH or http://HOST:PORT/PATH");
        }
        if (url.getRawUserInfo() != null || url.getRawFragment() != null) {
            throw Refusal.invalid("remove the user and the fragment from push.endpoint: requests contain neither");
        }
    }
}

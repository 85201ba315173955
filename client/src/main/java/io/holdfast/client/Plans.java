package io.holdfast.client;

import java.util.regex.Pattern;

/** Sends requests that only check a change. */
final class Plans {
    /** Released nodes have no reason of its own for this. */
    private static final Pattern OF_OLDER_NODE =
            Pattern.compile("Request is unknown to this version|update_mask: it has no field");

    private Plans() {}

    /** An older node refuses the request for its unknown fields. The change itself then gives the verdict. */
    static void check(Runnable request) {
        try {
            request.run();
        } catch (HoldfastException e) {

            if (e.reason() != ErrorReason.INVALID_REQUEST
                    || !OF_OLDER_NODE.matcher(String.valueOf(e.getMessage())).find()) {
                throw e;
            }
        }
    }
}

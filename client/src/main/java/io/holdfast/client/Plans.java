package io.holdfast.client;

/** Sends requests that only check a change. */
final class Plans {
    private Plans() {}

    /** An older node refuses the request for its unknown fields. The change itself then gives the verdict. */
    static void check(Runnable request) {
        try {
            request.run();
        } catch (HoldfastException e) {
            String message = String.valueOf(e.getMessage());
            if (e.reason() != ErrorReason.INVALID_REQUEST
                    || !(message.contains("Request is unknown to this version") || message.contains("update_mask"))) {
                throw e;
            }
        }
    }
}

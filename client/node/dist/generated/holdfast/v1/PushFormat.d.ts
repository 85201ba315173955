/**
 * The form of the request that delivers a record.
 */
export declare const PushFormat: {
    /**
     * Same as WRAPPED.
     */
    readonly PUSH_FORMAT_UNSPECIFIED: "PUSH_FORMAT_UNSPECIFIED";
    /**
     * The body is JSON, as Google Pub/Sub sends it: the value in base64, with the headers.
     *
     * A group with unlimited_failures sends no deliveryAttempt.
     */
    readonly PUSH_FORMAT_WRAPPED: "PUSH_FORMAT_WRAPPED";
    /**
     * The body is the value of the record.
     */
    readonly PUSH_FORMAT_RAW: "PUSH_FORMAT_RAW";
    /**
     * Same as RAW, and the headers of the record are headers of the request.
     *
     * Content-Type is application/octet-stream unless the record has one. The node adds
     * x-goog-pubsub-message-id, -publish-time, -subscription-name and -ordering-key. It
     * leaves out invalid headers, and those that frame, route or authenticate a request,
     * such as Content-Length, Host, Authorization, Cookie and X-Forwarded-For.
     */
    readonly PUSH_FORMAT_RAW_WITH_HEADERS: "PUSH_FORMAT_RAW_WITH_HEADERS";
};
/**
 * The form of the request that delivers a record.
 */
export type PushFormat = 
/**
 * Same as WRAPPED.
 */
'PUSH_FORMAT_UNSPECIFIED' | 0
/**
 * The body is JSON, as Google Pub/Sub sends it: the value in base64, with the headers.
 *
 * A group with unlimited_failures sends no deliveryAttempt.
 */
 | 'PUSH_FORMAT_WRAPPED' | 1
/**
 * The body is the value of the record.
 */
 | 'PUSH_FORMAT_RAW' | 2
/**
 * Same as RAW, and the headers of the record are headers of the request.
 *
 * Content-Type is application/octet-stream unless the record has one. The node adds
 * x-goog-pubsub-message-id, -publish-time, -subscription-name and -ordering-key. It
 * leaves out invalid headers, and those that frame, route or authenticate a request,
 * such as Content-Length, Host, Authorization, Cookie and X-Forwarded-For.
 */
 | 'PUSH_FORMAT_RAW_WITH_HEADERS' | 3;
/**
 * The form of the request that delivers a record.
 */
export type PushFormat__Output = typeof PushFormat[keyof typeof PushFormat];

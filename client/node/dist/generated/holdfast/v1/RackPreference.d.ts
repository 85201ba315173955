import type { Duration as _google_protobuf_Duration, Duration__Output as _google_protobuf_Duration__Output } from '../../google/protobuf/Duration';
/**
 * Keeps the records of a reading stream in the rack of its client.
 */
export interface RackPreference {
    /**
     * As node.rack. If the node is in another rack, and this one has a healthy node or replica,
     * the stream fails with UNAVAILABLE, when it opens or later. The error's metadata then have
     * "rack_address", where the client should continue. The stream also fails with UNAVAILABLE
     * if its node is cut off from the other replicas.
     */
    'rack'?: (string);
    /**
     * The node sends no address during this time, at most an hour. After a client has got one, it
     * should ask for 30 s without another, so that it can use other nodes if that one fails.
     */
    'redirectAfter'?: (_google_protobuf_Duration | null);
}
/**
 * Keeps the records of a reading stream in the rack of its client.
 */
export interface RackPreference__Output {
    /**
     * As node.rack. If the node is in another rack, and this one has a healthy node or replica,
     * the stream fails with UNAVAILABLE, when it opens or later. The error's metadata then have
     * "rack_address", where the client should continue. The stream also fails with UNAVAILABLE
     * if its node is cut off from the other replicas.
     */
    'rack': (string);
    /**
     * The node sends no address during this time, at most an hour. After a client has got one, it
     * should ask for 30 s without another, so that it can use other nodes if that one fails.
     */
    'redirectAfter': (_google_protobuf_Duration__Output | null);
}

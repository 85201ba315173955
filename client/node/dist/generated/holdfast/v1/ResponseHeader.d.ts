import type { Long } from '@grpc/proto-loader';
/**
 * Part of every response: which node answered, and from which state.
 */
export interface ResponseHeader {
    'clusterId'?: (string);
    'nodeId'?: (number);
    /**
     * Raft term of the group that answered. 0: no Raft group was asked.
     */
    'term'?: (number | string | Long);
    /**
     * Version of the routes that the node knows. See RouteService.
     */
    'routeVersion'?: (number | string | Long);
    /**
     * Opaque. A later read with this token sees at least what this response has
     * seen, on any replica.
     */
    'sessionToken'?: (Buffer | Uint8Array | string);
}
/**
 * Part of every response: which node answered, and from which state.
 */
export interface ResponseHeader__Output {
    'clusterId': (string);
    'nodeId': (number);
    /**
     * Raft term of the group that answered. 0: no Raft group was asked.
     */
    'term': (number);
    /**
     * Version of the routes that the node knows. See RouteService.
     */
    'routeVersion': (number);
    /**
     * Opaque. A later read with this token sees at least what this response has
     * seen, on any replica.
     */
    'sessionToken': (Buffer);
}

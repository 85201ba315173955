import type { PushFormat as _holdfast_v1_PushFormat, PushFormat__Output as _holdfast_v1_PushFormat__Output } from '../../holdfast/v1/PushFormat';
/**
 * Where and how a group sends its records. Each record is one POST request, which can
 * take as long as the group's lease.
 *
 * Members can still poll the group, and share its records with the endpoint. If
 * retry_delay is 0, or retry_delay_max is below 100 ms, retries wait 100 ms to 10 s. An
 * error status for a record that has failed before does not slow the other requests.
 *
 * Open requests continue through a pause or a change of the leader. When this setting
 * changes or the node stops, they get 2 s, and their records are then released. If the
 * node dies, they count as failures after the group's lease and 5 s.
 */
export interface PushConfig {
    /**
     * A URL with http or https, at most 2,048 bytes. The settings of the nodes must allow
     * its host. Required. A caller who may not change the group gets /<hidden> in place of
     * the path and the query.
     */
    'endpoint'?: (string);
    'format'?: (_holdfast_v1_PushFormat);
    /**
     * The name of the subscription in a WRAPPED request, at most 512 bytes. Empty: the
     * name of the group.
     */
    'subscription'?: (string);
}
/**
 * Where and how a group sends its records. Each record is one POST request, which can
 * take as long as the group's lease.
 *
 * Members can still poll the group, and share its records with the endpoint. If
 * retry_delay is 0, or retry_delay_max is below 100 ms, retries wait 100 ms to 10 s. An
 * error status for a record that has failed before does not slow the other requests.
 *
 * Open requests continue through a pause or a change of the leader. When this setting
 * changes or the node stops, they get 2 s, and their records are then released. If the
 * node dies, they count as failures after the group's lease and 5 s.
 */
export interface PushConfig__Output {
    /**
     * A URL with http or https, at most 2,048 bytes. The settings of the nodes must allow
     * its host. Required. A caller who may not change the group gets /<hidden> in place of
     * the path and the query.
     */
    'endpoint': (string);
    'format': (_holdfast_v1_PushFormat__Output);
    /**
     * The name of the subscription in a WRAPPED request, at most 512 bytes. Empty: the
     * name of the group.
     */
    'subscription': (string);
}

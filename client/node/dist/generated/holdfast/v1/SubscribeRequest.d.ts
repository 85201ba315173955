import type { Start as _holdfast_v1_Start, Start__Output as _holdfast_v1_Start__Output } from '../../holdfast/v1/Start';
/**
 * Subjects with a home are followed in the log: in order within a partition, and
 * without loss, however slow the subscriber is. Other subjects are delivered live: at
 * most once, and only while the subscriber is connected and keeps up.
 *
 * Homes that appear later are followed too: a new topic from its first record, and an
 * existing one from 5 s before the subscription began, because clocks differ. So is a
 * partition without a leader during the first 10 s.
 *
 * If a subject moves to another home, its unread messages come first, with those that
 * reach the former home within 60 s. After several moves, this order can depend on the
 * leaders' clocks. If no replica can read a record, the call ends with DATA_DAMAGED.
 */
export interface SubscribeRequest {
    /**
     * 1 to 1,000 filters. A message that matches several is sent once.
     */
    'subjects'?: (string)[];
    /**
     * Of all subscribers with the same live group, one gets each message. Implies `live`.
     *
     * Their filters may differ. Members on the publisher's node come first, unless they all
     * lose messages. Groups avoid a node that is silent for 3 s.
     */
    'group'?: (string);
    /**
     * Deliver all messages live, also those with a home.
     */
    'live'?: (boolean);
    /**
     * Earliest, latest or a time.
     */
    'start'?: (_holdfast_v1_Start | null);
    /**
     * First the last stored message of each subject, then all later ones.
     */
    'lastValues'?: (boolean);
    /**
     * A SubscribeResponse.position of a subscription with the same filters, from any
     * node. Stored messages continue after that response.
     */
    'after'?: (string);
    /**
     * Give each stored message its own position, for a subscriber that can stop in the
     * middle of a response.
     */
    'messagePositions'?: (boolean);
    /**
     * Where to begin in the homes. Absent: latest. Not with `live`.
     */
    'begin'?: "start" | "lastValues" | "after";
}
/**
 * Subjects with a home are followed in the log: in order within a partition, and
 * without loss, however slow the subscriber is. Other subjects are delivered live: at
 * most once, and only while the subscriber is connected and keeps up.
 *
 * Homes that appear later are followed too: a new topic from its first record, and an
 * existing one from 5 s before the subscription began, because clocks differ. So is a
 * partition without a leader during the first 10 s.
 *
 * If a subject moves to another home, its unread messages come first, with those that
 * reach the former home within 60 s. After several moves, this order can depend on the
 * leaders' clocks. If no replica can read a record, the call ends with DATA_DAMAGED.
 */
export interface SubscribeRequest__Output {
    /**
     * 1 to 1,000 filters. A message that matches several is sent once.
     */
    'subjects': (string)[];
    /**
     * Of all subscribers with the same live group, one gets each message. Implies `live`.
     *
     * Their filters may differ. Members on the publisher's node come first, unless they all
     * lose messages. Groups avoid a node that is silent for 3 s.
     */
    'group': (string);
    /**
     * Deliver all messages live, also those with a home.
     */
    'live': (boolean);
    /**
     * Earliest, latest or a time.
     */
    'start'?: (_holdfast_v1_Start__Output | null);
    /**
     * First the last stored message of each subject, then all later ones.
     */
    'lastValues'?: (boolean);
    /**
     * A SubscribeResponse.position of a subscription with the same filters, from any
     * node. Stored messages continue after that response.
     */
    'after'?: (string);
    /**
     * Give each stored message its own position, for a subscriber that can stop in the
     * middle of a response.
     */
    'messagePositions': (boolean);
}

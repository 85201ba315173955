import type { MirrorRole as _holdfast_v1_MirrorRole, MirrorRole__Output as _holdfast_v1_MirrorRole__Output } from '../../holdfast/v1/MirrorRole';
import type { Long } from '@grpc/proto-loader';
export interface Mirror {
    'role'?: (_holdfast_v1_MirrorRole);
    /**
     * Rises by one with FOLLOWING and with PROMOTING.
     */
    'epoch'?: (number | string | Long);
    /**
     * CLUSTER/TOPIC, by their ids. Empty: the topic has followed none since its demotion.
     */
    'source'?: (string);
    /**
     * The queue groups that the source has too. They deliver nothing before the promotion.
     */
    'queueGroups'?: (string)[];
    /**
     * So many offsets were left out by the promotion. 0 for a planned one.
     */
    'skip'?: (number | string | Long);
    /**
     * The epoch in which the topic began to follow this source.
     */
    'sourceEpoch'?: (number | string | Long);
}
export interface Mirror__Output {
    'role': (_holdfast_v1_MirrorRole__Output);
    /**
     * Rises by one with FOLLOWING and with PROMOTING.
     */
    'epoch': (number);
    /**
     * CLUSTER/TOPIC, by their ids. Empty: the topic has followed none since its demotion.
     */
    'source': (string);
    /**
     * The queue groups that the source has too. They deliver nothing before the promotion.
     */
    'queueGroups': (string)[];
    /**
     * So many offsets were left out by the promotion. 0 for a planned one.
     */
    'skip': (number);
    /**
     * The epoch in which the topic began to follow this source.
     */
    'sourceEpoch': (number);
}

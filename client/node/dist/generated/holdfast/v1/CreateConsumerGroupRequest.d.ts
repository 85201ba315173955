import type { ConsumerGroupConfig as _holdfast_v1_ConsumerGroupConfig, ConsumerGroupConfig__Output as _holdfast_v1_ConsumerGroupConfig__Output } from '../../holdfast/v1/ConsumerGroupConfig';
export interface CreateConsumerGroupRequest {
    'name'?: (string);
    'config'?: (_holdfast_v1_ConsumerGroupConfig | null);
    /**
     * Checks the name and the settings, but changes nothing.
     */
    'planOnly'?: (boolean);
}
export interface CreateConsumerGroupRequest__Output {
    'name': (string);
    'config': (_holdfast_v1_ConsumerGroupConfig__Output | null);
    /**
     * Checks the name and the settings, but changes nothing.
     */
    'planOnly': (boolean);
}

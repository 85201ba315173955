import type { ConsumerGroupConfig as _holdfast_v1_ConsumerGroupConfig, ConsumerGroupConfig__Output as _holdfast_v1_ConsumerGroupConfig__Output } from '../../holdfast/v1/ConsumerGroupConfig';
import type { Timestamp as _google_protobuf_Timestamp, Timestamp__Output as _google_protobuf_Timestamp__Output } from '../../google/protobuf/Timestamp';
export interface ConsumerGroup {
    /**
     * Any text of 1 to 32,767 bytes.
     *
     * Percent-encode it in an HTTP path. For very long names and for "..", POST to
     * /v1/consumerGroups:describe, :seek or :delete, which take the name in the body.
     */
    'name'?: (string);
    /**
     * Complete: defaults are filled in.
     */
    'config'?: (_holdfast_v1_ConsumerGroupConfig | null);
    'created'?: (_google_protobuf_Timestamp | null);
    /**
     * Topics that its members subscribe to now.
     */
    'topics'?: (string)[];
    'members'?: (number);
}
export interface ConsumerGroup__Output {
    /**
     * Any text of 1 to 32,767 bytes.
     *
     * Percent-encode it in an HTTP path. For very long names and for "..", POST to
     * /v1/consumerGroups:describe, :seek or :delete, which take the name in the body.
     */
    'name': (string);
    /**
     * Complete: defaults are filled in.
     */
    'config': (_holdfast_v1_ConsumerGroupConfig__Output | null);
    'created': (_google_protobuf_Timestamp__Output | null);
    /**
     * Topics that its members subscribe to now.
     */
    'topics': (string)[];
    'members': (number);
}

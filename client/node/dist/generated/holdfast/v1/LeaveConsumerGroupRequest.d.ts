export interface LeaveConsumerGroupRequest {
    'group'?: (string);
    'memberId'?: (string);
    /**
     * The partitions stay reserved until the session timeout, for a member that joins
     * with the same instance_id.
     */
    'keepPlace'?: (boolean);
}
export interface LeaveConsumerGroupRequest__Output {
    'group': (string);
    'memberId': (string);
    /**
     * The partitions stay reserved until the session timeout, for a member that joins
     * with the same instance_id.
     */
    'keepPlace': (boolean);
}

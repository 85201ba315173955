export interface ConsumerGroupMember {
    'memberId'?: (string);
    'instanceId'?: (string);
    'rack'?: (string);
    'topics'?: (string)[];
    'owned'?: (number);
    /**
     * The member has left, and its partitions are kept for it.
     */
    'away'?: (boolean);
    /**
     * Only for members that each choose their own partitions, as those of RocketMQ do:
     * the filter of each topic, or `*`. All members of a group must have the same.
     */
    'filters'?: ({
        [key: string]: string;
    });
    /**
     * Host and port of such a member.
     */
    'address'?: (string);
    /**
     * The member reads all partitions and keeps its offsets itself, so it has no lag.
     */
    'broadcast'?: (boolean);
}
export interface ConsumerGroupMember__Output {
    'memberId': (string);
    'instanceId': (string);
    'rack': (string);
    'topics': (string)[];
    'owned': (number);
    /**
     * The member has left, and its partitions are kept for it.
     */
    'away': (boolean);
    /**
     * Only for members that each choose their own partitions, as those of RocketMQ do:
     * the filter of each topic, or `*`. All members of a group must have the same.
     */
    'filters': ({
        [key: string]: string;
    });
    /**
     * Host and port of such a member.
     */
    'address': (string);
    /**
     * The member reads all partitions and keeps its offsets itself, so it has no lag.
     */
    'broadcast': (boolean);
}

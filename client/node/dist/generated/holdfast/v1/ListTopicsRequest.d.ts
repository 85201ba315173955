export interface ListTopicsRequest {
    /**
     * Only topics whose names begin with this.
     */
    'prefix'?: (string);
    /**
     * 0: 1,000, which is also the most.
     */
    'pageSize'?: (number);
    /**
     * From the page before. Empty: the first page.
     */
    'pageToken'?: (string);
    /**
     * See GetTopicRequest.
     */
    'linearizable'?: (boolean);
}
export interface ListTopicsRequest__Output {
    /**
     * Only topics whose names begin with this.
     */
    'prefix': (string);
    /**
     * 0: 1,000, which is also the most.
     */
    'pageSize': (number);
    /**
     * From the page before. Empty: the first page.
     */
    'pageToken': (string);
    /**
     * See GetTopicRequest.
     */
    'linearizable': (boolean);
}

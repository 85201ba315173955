export interface ListConsumerGroupsRequest {
    /**
     * 0: 1,000, which is also the most.
     */
    'pageSize'?: (number);
    /**
     * From the page before. Empty: the first page.
     */
    'pageToken'?: (string);
}
export interface ListConsumerGroupsRequest__Output {
    /**
     * 0: 1,000, which is also the most.
     */
    'pageSize': (number);
    /**
     * From the page before. Empty: the first page.
     */
    'pageToken': (string);
}

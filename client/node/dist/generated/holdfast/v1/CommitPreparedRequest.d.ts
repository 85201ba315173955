export interface CommitPreparedRequest {
    'topic'?: (string);
    /**
     * From the result of the publish, a question or the list.
     */
    'scheduleId'?: (string);
    /**
     * Must be that of the record, because a restore can give its schedule id to another one.
     */
    'messageId'?: (string);
}
export interface CommitPreparedRequest__Output {
    'topic': (string);
    /**
     * From the result of the publish, a question or the list.
     */
    'scheduleId': (string);
    /**
     * Must be that of the record, because a restore can give its schedule id to another one.
     */
    'messageId': (string);
}

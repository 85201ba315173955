/**
 * See CommitPreparedRequest.
 */
export interface RollBackPreparedRequest {
    'topic'?: (string);
    'scheduleId'?: (string);
    'messageId'?: (string);
}
/**
 * See CommitPreparedRequest.
 */
export interface RollBackPreparedRequest__Output {
    'topic': (string);
    'scheduleId': (string);
    'messageId': (string);
}

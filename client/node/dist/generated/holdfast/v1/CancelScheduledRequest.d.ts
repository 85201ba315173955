export interface CancelScheduledRequest {
    'topic'?: (string);
    'scheduleIds'?: (string)[];
}
export interface CancelScheduledRequest__Output {
    'topic': (string);
    'scheduleIds': (string)[];
}

export interface WatchPreparedRequest {
    /**
     * See Record.prepared_by.
     */
    'producerGroup'?: (string);
}
export interface WatchPreparedRequest__Output {
    /**
     * See Record.prepared_by.
     */
    'producerGroup': (string);
}

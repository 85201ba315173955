export interface GetTopicRequest {
    'name'?: (string);
    /**
     * Include every change that was made before this request, or fail with UNAVAILABLE. Otherwise the node answers from its copy of the
     * metadata, which is old if the node has just started or is cut off.
     */
    'linearizable'?: (boolean);
}
export interface GetTopicRequest__Output {
    'name': (string);
    /**
     * Include every change that was made before this request, or fail with UNAVAILABLE. Otherwise the node answers from its copy of the
     * metadata, which is old if the node has just started or is cut off.
     */
    'linearizable': (boolean);
}

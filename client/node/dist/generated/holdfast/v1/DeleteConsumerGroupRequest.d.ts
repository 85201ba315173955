export interface DeleteConsumerGroupRequest {
    'name'?: (string);
}
export interface DeleteConsumerGroupRequest__Output {
    'name': (string);
}

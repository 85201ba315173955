export interface DescribeConsumerGroupRequest {
    'name'?: (string);
}
export interface DescribeConsumerGroupRequest__Output {
    'name': (string);
}

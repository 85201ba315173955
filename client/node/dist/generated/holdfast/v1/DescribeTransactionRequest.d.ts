export interface DescribeTransactionRequest {
    'id'?: (string);
}
export interface DescribeTransactionRequest__Output {
    'id': (string);
}

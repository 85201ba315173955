import type { Long } from '@grpc/proto-loader';
export interface ListTransactionsRequest {
    /**
     * 0: 1,000, which is also the most.
     */
    'pageSize'?: (number);
    /**
     * From the page before. Empty: the first page.
     */
    'pageToken'?: (string);
    /**
     * Only ids with a transaction that is open, committing or aborting.
     */
    'active'?: (boolean);
    /**
     * Only ids that have one of these producer ids. Empty: any.
     */
    'producerIds'?: (number | string | Long)[];
}
export interface ListTransactionsRequest__Output {
    /**
     * 0: 1,000, which is also the most.
     */
    'pageSize': (number);
    /**
     * From the page before. Empty: the first page.
     */
    'pageToken': (string);
    /**
     * Only ids with a transaction that is open, committing or aborting.
     */
    'active': (boolean);
    /**
     * Only ids that have one of these producer ids. Empty: any.
     */
    'producerIds': (number)[];
}

import { type StatusObject } from '@grpc/grpc-js';
import type { ItemError__Output as ItemError } from './generated/holdfast/v1/ItemError';
/** Whether a write that failed has taken effect. */
export type WriteOutcome = 'NOT_APPLIED' | 'UNKNOWN' | 'APPLIED';
export declare class HoldfastError extends Error {
    /** An ErrorReason of the API such as TOPIC_NOT_FOUND, or BUFFER_FULL, CLOSED or RECORDS_DELETED. */
    readonly reason: string;
    readonly outcome: WriteOutcome;
    /** Present if a later attempt can succeed. */
    readonly retryAfterMs?: number | undefined;
    readonly details: Readonly<Record<string, string>>;
    name: string;
    constructor(
    /** An ErrorReason of the API such as TOPIC_NOT_FOUND, or BUFFER_FULL, CLOSED or RECORDS_DELETED. */
    reason: string, message: string, outcome?: WriteOutcome, 
    /** Present if a later attempt can succeed. */
    retryAfterMs?: number | undefined, details?: Readonly<Record<string, string>>);
}
export declare const unavailable: (message: string) => HoldfastError;
export declare const closed: (what: string) => HoldfastError;
/** Whether a later attempt can succeed. */
export declare const isTemporary: (error: unknown) => boolean;
export declare const hasReason: (error: unknown, ...reasons: string[]) => error is HoldfastError;
/** A program can throw any value, also one that has no conversion to a string. */
export declare const messageOf: (error: unknown) => string;
export declare function withOutcome(error: HoldfastError, outcome: WriteOutcome): HoldfastError;
export declare function fromItem(item: ItemError): HoldfastError;
/** For a response whose items fail one by one. */
export declare function checkItems({ results }: {
    results: {
        error: ItemError | null;
    }[];
}): void;
export declare function fromStatus({ code, details: message, metadata }: StatusObject): HoldfastError;

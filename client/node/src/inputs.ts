// How a transaction takes the records of a consumer, or a job of a worker.
import type { TransactionRef } from './generated/holdfast/v1/TransactionRef';
import type { Patience } from './cluster';
import type { WriteOutcome } from './errors';

export interface Input {
  /** Whether an abort has given the input to others, so that it cannot be staged again. */
  isSpent(): boolean;
  /** Waits for the sends outside the transaction. Throws if one has failed unseen. */
  confirm(): Promise<void>;
  /** Makes the input a part of the transaction. */
  stage(transaction: TransactionRef, patience: Patience): Promise<void>;
}

/** Gets the outcome of the transaction, which never rejects. The input counts as processed only if that is APPLIED. */
export type TakeInput = (outcome: Promise<WriteOutcome>) => Input;

/** By consumer, and by job. */
export const INPUTS = new WeakMap<object, TakeInput>();

export interface TakenInput {
  input?: Input;
  /** The first call counts. */
  end: (outcome: WriteOutcome) => void;
}

export function takeInput(source?: object): TakenInput {
  if (source !== undefined && !INPUTS.has(source)) throw new TypeError('input must be a consumer, or the job that a handler has got');
  const { promise: outcome, resolve: end } = Promise.withResolvers<WriteOutcome>();
  return { input: source && INPUTS.get(source)!(outcome), end };
}

import { Watermark } from './watermark';
/** The numbers of the sends that began while the program worked on an input. `end` is exclusive. */
export interface Span {
    first: number;
    end: number;
}
/** A producer, or the publisher of the client. */
export interface Source {
    readonly destination: string;
}
interface Warnings {
    warnAtOnce(message: string, cause?: unknown): void;
}
/** Follows all sends of a client, so that no input is acknowledged before its results are stored. */
export declare class Sends {
    #private;
    private readonly warnings;
    /** An acknowledgement waits for these. */
    readonly all: Watermark;
    /** A reply waits for these. They lack the replies that still wait, which would leave one at a time otherwise. */
    readonly records: Watermark;
    constructor(warnings: Warnings);
    get count(): number;
    /** `start` must call one of its arguments once, or throw. */
    track<T>(source: Source, start: (resolve: (result: T) => void, reject: (error: unknown) => void) => void, isReply?: boolean): Promise<T>;
    /** For work that sends later, or that can end before its records. */
    follow<T>(source: Source, work: () => Promise<T>, isReply?: boolean): Promise<T>;
    /** The program begins to work on an input. Call `end` after it. */
    begin(): Span;
    /** The sends of the handler belong to this span alone. */
    handle<T>(span: Span, handler: () => T): T;
    /** Whether the caller is the handler of this span. */
    isHandling(span?: Span): boolean;
    end(span: Span): Span;
    /** Why the input must not be acknowledged. Call it when the sends before `end` are done. */
    refusal(span: Span, end?: number): Error | undefined;
    /** Waits for the sends of a span so far, and throws its refusal. The caller then changes nothing. */
    confirm(span: Span, awaited?: Watermark): Promise<void>;
    /** The span of the running handler, or else one from this number on. */
    spanSince(first: number): Span;
    /** Throws the unreported failures of a source, or of all. A handler does not get those of other handlers. */
    report(source?: Source): void;
}
export {};

/** Computes how many jobs a worker holds beside the running ones: as many as its handlers finish in 100 ms. */
export declare class PrefetchWindow {
    #private;
    private readonly concurrency;
    spare: number;
    constructor(concurrency: number);
    count(handlerMs: number): void;
    /** Call it before each poll. */
    resize(): void;
    /** For when the past says nothing about the next jobs. */
    reset(): void;
}

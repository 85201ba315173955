/** Knows up to which number all work is finished. The numbers rise, and can have gaps. */
export declare class Watermark {
    #private;
    add(number: number): void;
    finish(number: number): void;
    /** Whether all work before this number is finished. */
    hasReached(end: number): boolean;
    reach(end: number): Promise<void>;
}

declare const KINDS: {
    any: () => boolean;
    array: (arg: any) => arg is any[];
    boolean: (value: unknown) => value is boolean;
    function: (value: unknown) => value is Function;
    /** Not an array, a Date, a Map or a promise. */
    object: (value: unknown) => boolean;
    AbortSignal: (value: unknown) => boolean;
    string: (value: unknown) => value is string;
};
export type Kind = keyof typeof KINDS;
export declare function check(name: string, value: unknown, kind: Kind): void;
export declare function checkNames(object: unknown, names: readonly string[]): asserts object is object;
export declare function checkOptions<Options extends object>(options: Options, kinds: Record<keyof Options, Kind>): void;
export declare function checkInteger(name: string, value: unknown, min: number, max?: number): number;
/** For a number from an environment variable. */
export declare const fromText: (value: unknown) => unknown;
export declare function checkMillis(name: string, value: unknown, min?: number, max?: number): number | undefined;
/** Returns the milliseconds since 1970. */
export declare function checkTime(name: string, value: unknown): number | undefined;
export declare function checkDeliverAt(value: unknown): number | undefined;
/** One string, or several. */
export declare function checkStrings(name: string, value: string | Iterable<string>): string[];
export {};

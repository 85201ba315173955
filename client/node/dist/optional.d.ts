/** Loads a library that the program must install itself. Bundlers need to see the `require`, so the caller writes it. */
export declare function loadOptional<Library>(name: string, load: () => unknown): Library;

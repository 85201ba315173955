/** For work that keeps the process alive, but cannot stop `process.exit` or a crash. Returns the function that removes the listener. */
export declare function onExit(listener: () => void): () => void;

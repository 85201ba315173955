const listeners = new Set<() => void>();
const run = () => listeners.forEach((listener) => listener());

/** For work that keeps the process alive, but cannot stop `process.exit` or a crash. Returns the function that removes the listener. */
export function onExit(listener: () => void): () => void {
  // Node.js would warn of more than ten listeners.
  if (listeners.add(listener).size === 1) process.on('exit', run);
  return () => {
    listeners.delete(listener);
    if (!listeners.size) process.off('exit', run);
  };
}

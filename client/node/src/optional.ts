/** Loads a library that the program must install itself. Bundlers need to see the `require`, so the caller writes it. */
export function loadOptional<Library>(name: string, load: () => unknown): Library {
  try {
    return load() as Library;
  } catch (cause) {
    if ((cause as NodeJS.ErrnoException).code !== 'MODULE_NOT_FOUND') throw cause;
    throw new Error(`run npm install ${name}: this part of holdfast-client needs it`, { cause });
  }
}

/**
 * How loaded code reaches the loader of its process. An import cannot, because Node has loaded the loader
 * itself.
 */
export interface RunningLoader {
  require(url: string): Record<string, unknown>;
  saveCodeCache(): void;
}

/** The key of a global symbol. */
export const LOADER_KEY = 'faultline.loader';

/** Does nothing in a process whose modules Node has loaded. */
export function saveCodeCache(): void {
  (Reflect.get(globalThis, Symbol.for(LOADER_KEY)) as RunningLoader | undefined)?.saveCodeCache();
}

/**
 * Plug-ins that need no import, by their path in the package. The bundle of `faultline check` replaces this
 * module with one that holds every checker.
 */
export const PRELOADED: ReadonlyMap<string, unknown> = new Map();

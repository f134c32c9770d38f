/** Types of `build.mjs`, for the tests. */
export function isCurrent(root?: string): boolean;
export function build(root?: string, stdio?: 'inherit' | 'ignore'): boolean;

/** Positions in a program's code, as messages give them: with the package, and with the user's own line. */

export interface CodePosition {
  readonly file: string;
  readonly line: number;
}

/** Where npm, pip and Go install packages. Go's `-trimpath` leaves only a module's path with its version. */
const PACKAGE_ROOTS: readonly RegExp[] = [
  /^(.*\/)?(node_modules|site-packages|dist-packages)\//,
  /^(.*\/pkg\/mod\/)?(?=[^/].*@v\d.*\.go$)/,
  /^(.*\/)?vendor\/(?=.*\.go$)/,
];

/** `pg/lib/client.js`. Undefined for the user's code, which includes the systems bundled with faultline. */
export function packagePath(file: string): string | undefined {
  const path = file.replaceAll('\\', '/');
  const root = PACKAGE_ROOTS.find((each) => each.test(path));
  const relative = root && path.replace(root, '');
  return relative?.startsWith('faultline') ? undefined : relative;
}

export function isInPackage({ file }: Pick<CodePosition, 'file'>): boolean {
  return packagePath(file) !== undefined;
}

/** A name for the file that does not depend on where the project is. */
export function shortPath(file: string): string {
  return packagePath(file) ?? file.replace(/^.*[\\/]/, '');
}

export function shortPosition({ file, line }: CodePosition): string {
  return `${shortPath(file)}:${line}`;
}

/**
 * `api.mjs:10`, or `pg/lib/client.js:123, called from api.mjs:10`. The stack starts with the innermost frame.
 * Without a frame of the user's, the caller is the outermost frame of another package, where the background
 * work of an ORM or a job queue starts.
 */
export function positionText<Frame extends CodePosition>(
  stack: readonly Frame[],
  userPosition: (frame: Frame) => string = shortPosition,
): string | undefined {
  const [innermost] = stack;
  if (innermost === undefined) return undefined;
  if (!isInPackage(innermost)) return userPosition(innermost);
  const own = stack.find((frame) => !isInPackage(frame));
  if (own !== undefined) return `${shortPosition(innermost)}, called from ${userPosition(own)}`;
  const outer = stack.findLast((frame) => packageName(frame) !== packageName(innermost));
  return shortPosition(innermost) + (outer === undefined ? '' : `, called from ${shortPosition(outer)}`);
}

/** For a position in a package. */
export function packageName({ file }: Pick<CodePosition, 'file'>): string {
  return /^(.+@v\d|@[^/]+\/)?[^/]*/.exec(shortPath(file))![0];
}

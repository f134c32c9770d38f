/** The name of a test, with the reason for which this machine skips it, if there is one. */
export function titled(name: string, obstacle?: string): string {
  return obstacle === undefined ? name : `${name}: NOT TESTED, ${obstacle}`;
}

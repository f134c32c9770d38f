/** Tells faultline's arguments from those of a command that it runs, such as the `-h` of `psql -h db`. */

/** The completion script of yargs passes this flag, and then the command line that is being typed. */
export const COMPLETION_FLAG = '--get-yargs-completions';

/** The arguments before `--`. */
export function ownArguments(argv: readonly string[]): readonly string[] {
  if (argv[0] === COMPLETION_FLAG) return [COMPLETION_FLAG];
  return argv.includes('--') ? argv.slice(0, argv.indexOf('--')) : argv;
}

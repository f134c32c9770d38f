/**
 * `--results`: the outcome of a command for other programs. The extension of a file gives its format, and
 * `github` annotates the job. The files exist from the start and say that the command has not finished, so
 * that neither an error nor SIGKILL leaves them missing, or green from an earlier run.
 */

import { appendFileSync, existsSync, statSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { BadInputError } from '../core/errors.ts';
import { createDirectory } from '../store/create-directory.ts';
import { guarded } from '../store/file-errors.ts';
import { checkOutput, whyProtected } from '../store/output-file.ts';
import type { Diagnostic } from '../text/error.ts';
import { type Case, incompleteCase, withCommonWarnings } from '../text/results/case.ts';
import { annotationsOf } from '../text/results/github.ts';
import { junitOf } from '../text/results/junit.ts';
import { markdownOf } from '../text/results/markdown.ts';
import type { CommandOutcome } from './command-outcome.ts';
import { errorJson } from './json.ts';
import type { Terminal } from './terminal.ts';

const GITHUB = 'github';
const UNFINISHED = { code: 'unfinished', message: 'the command is still running, or was killed' };

export interface Outcome extends Pick<CommandOutcome, 'summary'> {
  readonly cases: readonly Case[];
  /** What `--json` prints. */
  readonly json: object;
  /** Replaces the list of cases in Markdown. */
  readonly markdown?: string;
}

const FORMATS: Readonly<Record<string, (outcome: Outcome) => string>> = {
  '.xml': ({ cases, summary }) => junitOf(withCommonWarnings(cases, summary)),
  '.md': pageOf,
  '.json': ({ json }) => `${JSON.stringify(json)}\n`,
};

export class Results {
  readonly #terminal: Terminal;
  #destinations: readonly string[];

  /** Until `open`, the destinations are read from `argv` directly, because parsing it may fail. */
  constructor(argv: readonly string[], terminal: Terminal) {
    this.#terminal = terminal;
    this.#destinations = argv
      .flatMap((arg, i) => (argv[i - 1] === '--results' ? arg : (/^--results=(.*)/.exec(arg)?.[1] ?? [])))
      .flatMap((list) => list.split(','))
      .filter(isDestination);
  }

  /** Rejects a destination that cannot be written now, and not after hours of runs. */
  open(destinations: readonly string[]): void {
    const unknown = destinations.find((each) => !isDestination(each));
    if (unknown !== undefined) {
      const known = Object.keys(FORMATS).join(', ');
      throw new BadInputError(
        'bad-option',
        `--results takes files that end in ${known}, or github, not "${unknown}"`,
      );
    }
    this.#destinations = destinations;
    const files = destinations.filter((each) => each !== GITHUB);
    for (const file of files) checkOutput(file, 'results');
    for (const file of files.filter(isReplaceable)) this.#write(file, outcomeOfError(UNFINISHED));
  }

  /** Writes to every destination, then throws the first error, if any. */
  write(outcome: Outcome): void {
    const errors = this.#writeAll(this.#destinations, outcome);
    this.#destinations = [];
    if (errors.length > 0) throw errors[0];
  }

  /** Never throws: the error that is being reported matters more. */
  writeError(error: Pick<Diagnostic, 'code' | 'message'>): void {
    this.#writeAll(this.#destinations.filter(isReplaceable), outcomeOfError(error));
    this.#destinations = [];
  }

  #writeAll(destinations: readonly string[], outcome: Outcome): unknown[] {
    return destinations.flatMap((destination) => {
      try {
        this.#write(destination, outcome);
        return [];
      } catch (thrown) {
        return [thrown];
      }
    });
  }

  #write(destination: string, outcome: Outcome): void {
    if (destination === GITHUB) {
      annotate(outcome, this.#terminal);
      return;
    }
    // The command itself may have created it since.
    checkOutput(destination, 'results');
    createDirectory(path.dirname(destination));
    const text = FORMATS[path.extname(destination)]!(outcome);
    guarded({ verb: 'write', path: destination }, () => writeFileSync(destination, text));
  }
}

function isDestination(name: string): boolean {
  return name === GITHUB || Object.hasOwn(FORMATS, path.extname(name));
}

/** A pipe gets only the real outcome, because opening it blocks until there is a reader. */
function isReplaceable(destination: string): boolean {
  if (destination === GITHUB) return true;
  const isFileOrNew = !existsSync(destination) || statSync(destination).isFile();
  return isFileOrNew && whyProtected(destination, 'results') === null;
}

function outcomeOfError(error: Pick<Diagnostic, 'code' | 'message'>): Outcome {
  return { cases: [incompleteCase('faultline', error.code, [error.message])], json: errorJson(error) };
}

function pageOf({ cases, summary, markdown }: Outcome): string {
  return markdown ?? markdownOf(cases, summary);
}

/** The GitHub runner reads annotations from the log, and the summary from a file that it names. */
function annotate(outcome: Outcome, terminal: Terminal): void {
  for (const line of annotationsOf(outcome.cases)) terminal.ciCommand(line);
  const summary = process.env.GITHUB_STEP_SUMMARY;
  if (summary === undefined) return;
  guarded({ verb: 'write', path: summary }, () => appendFileSync(summary, pageOf(outcome)));
}

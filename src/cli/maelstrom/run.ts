/** `faultline maelstrom`: Maelstrom's commands and options, and its files in the run directory. */
import type { LogLine } from '../../core/cluster.ts';
import { BadInputError, messageOf } from '../../core/errors.ts';
import { wordsOf } from '../../core/escaping/shell-word.ts';
import { unknownName } from '../../core/nearest.ts';
import { writeMaelstromFiles } from '../../engine/maelstrom-files.ts';
import { closingLine, stableLatencyLines, stricterCheckLines } from '../../text/maelstrom.ts';
import { findingLines } from '../../text/run.ts';
import type { RecordedRun } from '../../views/seed.ts';
import { type Command, type CommandOutcome, optionsOf, type Session } from '../command.ts';
import { testSubject } from '../commands/test.ts';
import { Options } from '../options/option.ts';
import { endingLines } from '../run-ending.ts';
import { maelstrom } from './command.ts';
import { repairDashes } from './dashes.ts';
import { maelstromScenario } from './scenario.ts';

const STORE = 'store';
const PORT = '8080';

export const runMaelstrom: Command = async (given, session) => {
  const action = given.text('action');
  if (action === 'test') return test(given.over(optionsFrom({ runs: STORE })), session);
  if (action === 'analyze') return analyze(given, session);
  if (action === 'serve') return serve(given, session);
  if (action === undefined)
    throw new BadInputError(
      'missing-argument',
      'name an action, as in "faultline maelstrom test --bin ./node"',
    );
  throw new BadInputError(
    'unknown-name',
    unknownName('action of maelstrom', action, ['test', 'analyze', 'serve']),
  );
};

const test: Command = async (given, session) => {
  const { terminal } = session;
  const words = given.has('args') ? wordsOf(given.text('args')!) : [];
  const repaired = repairDashes(words, optionsOf(maelstrom));
  for (const warning of repaired.warnings) terminal.note(`faultline: ${warning}`);
  const options = repaired.options.over(given);
  const input = await maelstromScenario(options, repaired.args);
  const logsStderr = options.flag('log-stderr');
  const onLog = ({ node, text }: LogLine) => {
    if (node === 'net' || logsStderr) terminal.verbatim(`${node}: ${text}`, 'stderr');
  };
  const runStored = (run: RecordedRun) => {
    const { result } = run;
    terminal.print([
      ...findingLines(result, terminal.paint),
      ...stableLatencyLines(result),
      ...stricterCheckLines(result),
      ...endingLines(run),
    ]);
    try {
      writeMaelstromFiles(run.dir, result);
    } catch (thrown) {
      // A failure matters more than a full disk.
      if (result.valid !== false) throw thrown;
      terminal.note(`faultline: ${messageOf(thrown)}`);
    }
  };
  const subject = { input, count: options.whole('test-count', 1) ?? 1 };
  return withClosingLine(await testSubject(subject, options, session, { onLog, runStored }), session);
};

const analyze: Command = async (given, session) => {
  const options = given.over(optionsFrom({ runs: STORE, history: 'latest' }));
  return withClosingLine(await (await import('../commands/check.ts')).check(options, session), session);
};

function withClosingLine(outcome: CommandOutcome, { terminal }: Session): CommandOutcome {
  terminal.print([closingLine(outcome.exitCode)]);
  return outcome;
}

const serve: Command = async (given, session) => {
  const [host, port = PORT] = [given.text('host'), given.text('port')];
  const listen = host === undefined ? port : `${host.includes(':') ? `[${host}]` : host}:${port}`;
  return (await import('../commands/serve.ts')).serve(
    given.over(optionsFrom({ runs: STORE, listen })),
    session,
  );
};

function optionsFrom(values: Readonly<Record<string, string>>): Options {
  return new Options(Object.entries(values).map(([name, text]) => [name, { text, where: `--${name}` }]));
}

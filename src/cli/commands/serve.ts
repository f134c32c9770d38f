/** `faultline serve`: all stored runs in a browser, including those in progress, or as static files. */
import type { AddressInfo } from 'node:net';
import path from 'node:path';
import { Catalog } from '../../catalog.ts';
import { BadInputError, messageOf } from '../../core/errors.ts';
import { quoted } from '../../core/escaping/shell-word.ts';
import { EXIT } from '../../core/verdict/verdict.ts';
import { exportSite } from '../../serve/export-site.ts';
import { Router } from '../../serve/router.ts';
import { RunIndex } from '../../serve/run-index.ts';
import { startServer } from '../../serve/server.ts';
import { Site } from '../../serve/site.ts';
import { latestSuites } from '../../serve/suites.ts';
import { displayPath, labelled, plural } from '../../text/format.ts';
import type { Command, CommandOutcome, Session } from '../command.ts';
import { addressOf } from '../options/address.ts';
import { runsDirOf } from '../options/inputs.ts';
import type { Options } from '../options/option.ts';

const PORT = '7070';

export const serve: Command = async (options, session) => {
  const catalog = new Catalog();
  const index = new RunIndex(runsDirOf(options));
  const { plugin } = await catalog.find('site', 'browse');
  const directory = options.text('export');
  const site = new Site({ index, isStatic: directory !== undefined, nemeses: nemesesOf(catalog) });
  if (directory !== undefined) return exported({ site, directory, render: plugin.render, session });
  return served(new Router(site, plugin.render), { index, options, session });
};

/** Bundled nemeses only: viewing a run must not load a module that it names. */
function nemesesOf(catalog: Catalog) {
  const own = new Set(catalog.names('nemesis'));
  return (names: readonly string[]) =>
    Promise.all(
      names.filter((name) => own.has(name)).map(async (name) => (await catalog.find('nemesis', name)).plugin),
    );
}

interface Serving {
  readonly index: RunIndex;
  readonly options: Options;
  readonly session: Session;
}

async function served(router: Router, { index, options, session }: Serving): Promise<CommandOutcome> {
  const { terminal, interrupt } = session;
  const { host, port } = addressOf(options.text('listen') ?? PORT, '--listen', 0);
  const runs = index.runs().length;
  const onError = (thrown: unknown) =>
    terminal.note(`faultline: a page could not be rendered: ${messageOf(thrown)}`);
  const server = await startServer({ router, host, port, onError });
  const { port: taken } = server.address() as AddressInfo;
  const url = `http://${host.includes(':') ? `[${host}]` : host}:${taken}/`;
  interrupt.notice = 'no longer serving';
  terminal.note(
    `serving the directory ${displayPath(index.runsDir)}, with ${plural(runs, 'run')}, at ${url}; Ctrl-C stops it`,
  );
  await new Promise((resolve) => interrupt.signal.addEventListener('abort', resolve));
  server.closeAllConnections();
  server.close();
  return { exitCode: EXIT.valid, json: { url, runs } };
}

interface Exporting {
  readonly site: Site;
  readonly directory: string;
  readonly render: ConstructorParameters<typeof Router>[1];
  readonly session: Session;
}

async function exported({ site, directory, render, session }: Exporting): Promise<CommandOutcome> {
  const runs = site.index.runs().length;
  // A suite that passed, or was interrupted early, has a page but no stored run.
  if (runs === 0 && latestSuites(site.index.runsDir).length === 0)
    throw new BadInputError('no-such-run', `there are no runs in ${site.index.runsDir} to export`);
  const damaged = await exportSite({ site, directory, render });
  for (const { message } of damaged) session.terminal.note(`faultline: ${message}`);
  const page = path.join(directory, 'index.html');
  session.terminal.out(labelled('site', quoted(displayPath(page))));
  return { exitCode: EXIT.valid, json: { site: path.resolve(page), runs, damaged } };
}

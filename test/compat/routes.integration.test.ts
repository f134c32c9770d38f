/** `faultline serve` keeps the routes of the release, and shows the runs that it stored. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { expect, it } from 'vitest';
import { scaled } from '../tiers.ts';
import { baseline, CLI, COMMITS, copyProject, expectCompatibleJson, type RecordedJson } from './baseline.ts';
import { listeningUrl } from './observe.mjs';

interface Route extends RecordedJson {
  readonly route: string;
  readonly status: number;
  readonly type: string;
}

/** The later releases have the same routes as 3f510be7. */
const SAMPLED = scaled(COMMITS.slice(0, 2), COMMITS);

it.each(SAMPLED)('every route of %s keeps its status, content type and JSON fields', async (commit) => {
  const server = spawn(process.execPath, [CLI, 'serve', '--listen', '127.0.0.1:0'], {
    cwd: copyProject(commit),
  });
  const exited = once(server, 'exit');
  try {
    const base = await listeningUrl(server);
    for (const { route, status, type, ...recorded } of baseline<Route[]>(commit, 'routes.json')) {
      const response = await fetch(`${base}/${route}`);
      const body = await response.text();
      expect([response.status, response.headers.get('content-type')?.split(';')[0]], route).toEqual([
        status,
        type,
      ]);
      if (type === 'application/json') expectCompatibleJson(JSON.parse(body), recorded);
    }
  } finally {
    server.kill('SIGINT');
    await exited;
  }
});

/** Scenarios for HTTP watches. */
import { type KubeObject, revisionOf } from '../../api/objects.ts';
import { check, exactly, expect, manifest, request, type Script } from './http.ts';

interface Line {
  readonly type: string;
  readonly object: KubeObject;
}

/** The events of a watch, up to a bookmark at or after `revision`. */
export function* eventsUntil(url: string, revision: number): Script<readonly Line[]> {
  const isLast = ({ type, object }: Line) => type === 'BOOKMARK' && revisionOf(object) >= revision;
  const until = (lines: readonly unknown[]) => isLast(lines.at(-1) as Line);
  const reply = yield { ...request(`GET ${url}&allowWatchBookmarks=true`), until };
  check(`the watch ${url}`, reply, { status: 200, lines: until });
  const lines = reply.lines as readonly Line[];
  const isNews = (line: Line, i: number) =>
    line.type !== 'BOOKMARK' || i === 0 || revisionOf(line.object) > revisionOf(lines[i - 1]!.object);
  check(`each bookmark of ${url} advances`, lines.every(isNews), true);
  return lines.filter(({ type }) => type !== 'BOOKMARK');
}

export function* resumedWatch(namespace: string): Script {
  const path = `/api/v1/namespaces/${namespace}/services`;
  const first = yield* expect(request(`POST ${path}`, manifest('Service', 'a')), 201);
  const added = yield* expect(request(`POST ${path}`, manifest('Service', 'b')), 201);
  const modified = yield* expect(request(`PATCH ${path}/a`, { spec: { n: 1 } }), 200);
  const deleted = yield* expect(request(`DELETE ${path}/b`), 200);
  const url = `${path}?watch=true&resourceVersion=${revisionOf(first)}`;
  check(url, yield* eventsUntil(url, revisionOf(deleted)), [
    { type: 'ADDED', object: exactly(added) },
    { type: 'MODIFIED', object: exactly(modified) },
    { type: 'DELETED', object: exactly(deleted) },
  ]);
}

/** Without a resource version, it starts with the existing objects. It has no bookmarks unless asked. */
export function* freshWatch(namespace: string): Script {
  const path = `/api/v1/namespaces/${namespace}/secrets`;
  const object = yield* expect(request(`POST ${path}`, manifest('Secret', 'a')), 201);
  yield* expect(request(`POST ${path}`, manifest('Secret', 'b')), 201);
  const lines = [{ type: 'ADDED', object: exactly(object) }];
  check('a watch', yield request(`GET ${path}/a?watch=1&timeoutSeconds=0`), { status: 200, lines });
  check('a watch', yield request(`GET ${path}/a?watch=1&timeoutSeconds=1`), { status: 200, lines });
  const url = `${path}/a?watch=1`;
  check(url, yield* eventsUntil(url, revisionOf(object)), lines);
}

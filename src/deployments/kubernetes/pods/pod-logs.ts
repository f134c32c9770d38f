/** Collects the logs of the user's containers, by node or Job, across restarts and replacements. */
import type { Crash } from '../../../core/crash.ts';
import { LastLines } from '../../project/last-lines.ts';
import type { RunNamespace } from '../namespace.ts';
import type { Pod } from '../objects.ts';
import { PodContainerLog } from './container-log.ts';
import { ownStatusesOf } from './pod-state.ts';
import { until } from './until.ts';

/** The kubelet may report an exit before the last lines of the log have been read. */
const CATCH_UP_MS = 2000;

interface Followed {
  readonly source: string;
  readonly log: PodContainerLog;
}

export class PodLogs {
  readonly #namespace: Pick<RunNamespace, 'api' | 'path' | 'signal'>;
  readonly #onLog: (source: string, text: string) => void;
  /** By the uid of the pod and the name of the container. */
  readonly #followed = new Map<string, Followed>();
  readonly #lastLines = new Map<string, LastLines>();
  #isClosed = false;

  constructor(
    namespace: Pick<RunNamespace, 'api' | 'path' | 'signal'>,
    onLog: (source: string, text: string) => void,
  ) {
    this.#namespace = namespace;
    this.#onLog = onLog;
  }

  /** `source` is the node or the Job to which the pod belongs. */
  update(source: string, pod: Pod, isDeleted: boolean): void {
    if (this.#isClosed) return;
    const statuses = ownStatusesOf(pod);
    for (const status of statuses) {
      const key = `${pod.metadata.uid}/${status.name}`;
      const log = this.#followed.get(key)?.log;
      log?.update(status);
      if (isDeleted) void log?.onGone().then(() => this.#followed.delete(key));
      if (isDeleted || log !== undefined || status.containerID === undefined) continue;
      const { api } = this.#namespace;
      const path = `${this.#namespace.path('Pod', pod.metadata.name)}/log?container=${status.name}`;
      const prefix = statuses.length > 1 ? `${status.name}: ` : '';
      const started = new PodContainerLog(status, {
        open: (query, signal) => api.stream(`${path}&${query}`, signal),
        // A JSON line stays as it is, because it may be an assertion.
        onLine: (line) => this.#onLine(source, line.startsWith('{') ? line : `${prefix}${line}`),
      });
      this.#followed.set(key, { source, log: started });
    }
  }

  #onLine(source: string, line: string): void {
    if (!this.#lastLines.has(source)) this.#lastLines.set(source, new LastLines());
    this.#lastLines.get(source)!.add(line);
    this.#onLog(source, line);
  }

  /** Resolves to the last lines, once those of containers that have exited have been read. */
  async lastLines(source: string): Promise<string> {
    const isBehind = (each: Followed): boolean => each.source === source && each.log.isBehind;
    await until(() => ![...this.#followed.values()].some(isBehind), this.#namespace.signal, CATCH_UP_MS);
    return (this.#lastLines.get(source) ?? new LastLines()).text;
  }

  /** Call it after `lastLines`, which waits for the log. */
  crash(source: string, exitCode: number): Crash {
    return (this.#lastLines.get(source) ?? new LastLines()).crash(exitCode);
  }

  /** Reads the rest of each log. */
  async close(): Promise<void> {
    this.#isClosed = true;
    await Promise.all([...this.#followed.values()].map(({ log }) => log.finish()));
  }
}

/** What an exporter gets from the savepoint command and from its deliveries agrees with the job's model. */
import type { InvariantMonitor, ObservedClient, ObservedCluster } from '../../../src/index.ts';
import { WithBackground } from '../../log/system.ts';
import { difference } from '../../shared/difference.ts';
import { around } from '../../shared/invariants/calls.ts';
import type { Exporter } from '../clients/exporter.ts';
import type { OutputBatch } from '../delivery.ts';
import { type CheckpointRecord, savepointTopic } from '../runtime/topics.ts';
import { settingsOf } from '../settings.ts';
import type { JobModel } from './job-model.ts';

/** An exporter is stuck if its job commits this many checkpoints, over this long, without a fault. */
const STUCK = { checkpoints: 8, ms: 6000 } as const;

type Models = ReadonlyMap<string, JobModel>;

export function exportRules<P>(cluster: ObservedCluster<P>, models: Models): InvariantMonitor<P> {
  const monitors = new WeakMap<ObservedClient, ExportMonitor>();
  return {
    afterClientTurn(client) {
      const { program, isClosed } = client;
      if (!(program instanceof WithBackground) || isClosed) return;
      const monitor = monitors.get(client);
      if (monitor !== undefined) monitor.afterTurn();
      else monitors.set(client, new ExportMonitor(cluster, models, program.background as Exporter));
    },
  };
}

class ExportMonitor {
  readonly #cluster: ObservedCluster<unknown>;
  readonly #models: Models;
  readonly #exporter: Exporter;
  /** By partition, the number of events in the sink. */
  readonly #delivered = new Map<number, number>();
  #deliveries: Exporter['deliveries'];
  #lastProgress = { checkpoint: 0, ms: 0 };

  constructor(cluster: ObservedCluster<unknown>, models: Models, exporter: Exporter) {
    this.#cluster = cluster;
    this.#models = models;
    this.#exporter = exporter;
    this.#deliveries = exporter.deliveries;
    this.#onProgress();
    around(exporter.commands, 'invoke', (invoke, op, done) => {
      this.#onProgress();
      invoke(op, (completion) => {
        this.#onSavepoint(completion.value as CheckpointRecord | null);
        done(completion);
      });
    });
    around(exporter, 'take', (take, batch, done) =>
      take(batch, (isTaken) => {
        if (isTaken) this.#onTaken(batch);
        done(isTaken);
      }),
    );
  }

  #fail(invariant: string, problem: string): void {
    this.#cluster.fail({ invariant, message: `the exporter of ${this.#exporter.job.name} ${problem}` });
  }

  /** The job that it depends on first. */
  get #origin(): JobModel | undefined {
    const { from, name } = this.#exporter.job;
    return this.#models.get(from?.job ?? name);
  }

  #onProgress(): void {
    this.#lastProgress = { checkpoint: this.#origin?.checkpoint ?? 0, ms: this.#cluster.timeMs };
  }

  #onSavepoint(record: CheckpointRecord | null): void {
    const { job, name } = this.#exporter.job.from!;
    // A client can see a commit before the manager does.
    this.#origin?.onCommitted(record?.checkpoint ?? 0);
    const saved = this.#origin?.savepoints.get(savepointTopic(job, name));
    const found =
      saved === undefined
        ? ' was never committed'
        : difference(record, { checkpoint: saved.checkpoint, version: saved.version });
    if (found !== undefined) this.#fail('savepoints', `is told of a savepoint, but that${found}`);
  }

  #onTaken({ partition, events }: OutputBatch): void {
    const { job, deliveries } = this.#exporter;
    const model = this.#models.get(job.name);
    model?.onCommitted(events.at(-1)?.checkpoint ?? 0);
    const count = this.#delivered.get(partition) ?? 0;
    this.#delivered.set(partition, count + events.length);
    const found = difference(events, model?.output.get(partition)?.slice(count, count + events.length) ?? []);
    if (found !== undefined)
      this.#fail('delivery', `gets other events than were committed: the batch${found}`);
    if (deliveries.length === 0) this.#fail('delivery', 'gets events from a closed delivery');
  }

  afterTurn(): void {
    const { deliveries, link } = this.#exporter;
    const { isFaultFree, timeMs } = this.#cluster;
    if (deliveries !== this.#deliveries) this.#onProgress();
    this.#deliveries = deliveries;
    const { checkpoint, ms } = this.#lastProgress;
    if (
      isFaultFree &&
      timeMs - ms > STUCK.ms &&
      (this.#origin?.checkpoint ?? 0) - checkpoint > STUCK.checkpoints
    )
      this.#fail('savepoints', `has been waiting since checkpoint ${checkpoint}`);
    if (deliveries.length === 0) return;
    const { requests } = link;
    const isOpening = requests.some((request) => request.kind === 'topics' && request.create !== null);
    if (!isOpening && requests.length < deliveries.length * settingsOf(this.#cluster).keyGroups)
      this.#fail('delivery', 'has a delivery that no longer polls every partition');
  }
}

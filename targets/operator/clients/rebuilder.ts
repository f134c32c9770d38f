/**
 * Takes a final backup of a database, deletes the database, and restores a new one from the backup. Each
 * operation first checks how far an earlier attempt got, so it can be retried until it succeeds.
 */

import type { Completion } from '../../../src/index.ts';
import type { Timers } from '../../shared/timers.ts';
import type { ApiClient } from '../api/client.ts';
import { type Fields, isTerminating, NAMESPACE, type Ref } from '../api/objects.ts';
import { isRejected } from '../api/requests.ts';
import { versionFor } from '../controller/versions.ts';
import { type Backup, type DatabaseCluster, GROUP, KIND } from '../databases.ts';
import { failed } from './failed.ts';

type Done = (completion: Completion) => void;

const POLL_MS = 100;

export interface RebuilderOptions {
  readonly database: string;
  readonly timers: Timers;
}

export class Rebuilder {
  readonly #api: ApiClient;
  readonly #options: RebuilderOptions;

  constructor(api: ApiClient, options: RebuilderOptions) {
    this.#api = api;
    this.#options = options;
  }

  get #backup(): Ref {
    return { kind: KIND.backup, namespace: NAMESPACE, name: `${this.#options.database}-last` };
  }

  get #cluster(): Ref {
    return { kind: KIND.cluster, namespace: NAMESPACE, name: this.#options.database };
  }

  backUp(done: Done): void {
    this.#api.query({ kind: 'get', ref: this.#backup }, (result) => {
      const backup = result.kind === 'object' ? (result.object as Backup) : undefined;
      if (backup?.status?.phase === 'Complete') done({ type: 'ok' });
      else if (backup !== undefined) this.#options.timers.after(POLL_MS, () => this.backUp(done));
      else if (isRejected(result, 'NotFound')) this.#begin(done);
      else done(failed(result));
    });
  }

  /** Saves the spec in an annotation on the backup, for use after the database is deleted. */
  #begin(done: Done): void {
    this.#api.query({ kind: 'get', ref: this.#cluster }, (result) => {
      if (result.kind !== 'object') {
        done(failed(result));
        return;
      }
      const cluster = result.object as DatabaseCluster;
      const annotations = { spec: JSON.stringify({ ...cluster.spec, version: versionFor(cluster) }) };
      const metadata = { name: this.#backup.name, annotations };
      const object = {
        apiVersion: GROUP,
        kind: KIND.backup,
        metadata,
        spec: { database: this.#options.database },
      };
      this.#api.change({ kind: 'create', object }, () => this.backUp(done));
    });
  }

  rebuild(done: Done): void {
    this.#api.query({ kind: 'get', ref: this.#backup }, (backup) => {
      if (backup.kind !== 'object') done(failed(backup));
      else if ((backup.object as Backup).status?.phase !== 'Complete')
        done({ type: 'fail', error: 'precondition-failed' });
      else
        this.#replace(
          { ...JSON.parse(backup.object.metadata.annotations!.spec!), restoreFrom: this.#backup.name },
          done,
        );
    });
  }

  /** The name becomes available once the operator has finalized the old database. */
  #replace(spec: Fields, done: Done): void {
    const ref = this.#cluster;
    const again = () => this.#options.timers.after(POLL_MS, () => this.#replace(spec, done));
    this.#api.query({ kind: 'get', ref }, (found) => {
      const object = { apiVersion: GROUP, kind: KIND.cluster, metadata: { name: ref.name }, spec };
      if (isRejected(found, 'NotFound')) this.#api.change({ kind: 'create', object }, again);
      else if (found.kind !== 'object' || isTerminating(found.object)) again();
      else if (found.object.spec?.restoreFrom === spec.restoreFrom) done({ type: 'ok' });
      else
        this.#api.change(
          { kind: 'delete', ref, uid: found.object.metadata.uid, resourceVersion: '', now: false },
          again,
        );
    });
  }
}

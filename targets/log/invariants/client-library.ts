/** What the producers and the consumer of a scratch client return agrees with the history. */
import type { InvariantMonitor, ObservedClient, ObservedCluster } from '../../../src/index.ts';
import { after, around, type Check } from '../../shared/invariants/calls.ts';
import type { OffsetRecord } from '../batch.ts';
import type { Producer, ProducerOptions } from '../client/producer.ts';
import type { ScratchClient } from '../clients/scratch.ts';
import { WithBackground } from '../clients/with-background.ts';
import { IN_FLIGHT_MAX } from './derived-state.ts';
import { type History, indexAt, type PartitionHistory } from './history.ts';
import { isSameRecord } from './served-batches.ts';

export function clientLibrary<P>(cluster: ObservedCluster<P>, history: History): InvariantMonitor<P> {
  const checks = new WeakMap<ObservedClient, Check>();

  function watch(client: ObservedClient, scratch: ScratchClient): Check {
    const check: Check = (holds, problem) => {
      if (!holds) cluster.fail({ invariant: 'client-library', message: `${client.id} ${problem}` });
    };
    checks.set(client, check);
    after(scratch, 'newProducer', (producer, options) => watchProducer(producer, options, history, check));
    watchConsumer(scratch, history, check);
    return check;
  }

  return {
    afterClientTurn(client) {
      const { program, isClosed, operation } = client;
      if (!(program instanceof WithBackground) || isClosed || operation === null) return;
      const scratch = program.background as ScratchClient;
      const check = checks.get(client) ?? watch(client, scratch);
      if (scratch.isPausing) return;
      const { requests } = scratch.link;
      const batches = requests.filter(({ kind }) => kind === 'produce').length;
      check(requests.length > 0, 'waits for a callback, but has no request in flight');
      check(batches <= IN_FLIGHT_MAX, 'has more batches in flight than a broker can deduplicate');
    },
  };
}

function watchProducer(producer: Producer, options: ProducerOptions, history: History, check: Check): void {
  const { name, acks = 'all' } = options;
  /** In the order of sending. */
  const offsets: number[] = [];
  let count = 0;
  around(producer, 'send', (send, partition, record, done) => {
    const index = count++;
    send(partition, record, (offset) => {
      const model = history.of(partition);
      const { committed, onlyLog } = model;
      // Another leader may lack earlier batches of this producer, or have dropped them.
      const log = onlyLog ?? (acks === 'all' ? committed : undefined);
      if (acks === 'none') check(offset === -1, 'gets an offset without an acknowledgement');
      else if (typeof offset !== 'number')
        check(name !== '' || !onlyLog, 'has a record refused without cause');
      else if (log !== undefined && history.follows(partition)) {
        const found = log[indexAt(log, offset)]?.records.find((each) => each.offset === offset);
        check(found !== undefined && isSameRecord(found, record), `gets the wrong offset ${offset}`);
        offsets[index] = offset;
        const isOrdered = offsets.every((other, i) => Math.sign(other - offset) === Math.sign(i - index));
        check(isOrdered || !onlyLog, `has its records reordered at ${offset}`);
      }
      done(offset);
    });
  });
}

function watchConsumer({ consumer, link }: ScratchClient, history: History, check: Check): void {
  /** The last poll has found no record from its offset up to this one. */
  let scannedTo = 0;
  around(consumer, 'poll', (poll, positions, done) => {
    const { partition, offset } = positions[0]!;
    const model = history.of(partition);
    const { highWatermark } = model;
    poll(positions, (polled) => {
      const { records = [], next = highWatermark } = polled[0] ?? {};
      const from = Math.max(offset, Math.min(model.droppedTo, records[0]?.offset ?? next));
      const expected = visibleRecords(model, from, next);
      const isSame =
        records.length === expected.length &&
        records.every((each, i) => each.offset === expected[i]!.offset && isSameRecord(each, expected[i]!));
      check(isSame || !history.follows(partition), `polls the wrong records in [${offset}, ${next})`);
      scannedTo = polled.length === 0 ? highWatermark : 0;
      done(polled);
    });
    const fetch = link.requests.findLast((request) => request.kind === 'fetch');
    if (fetch !== undefined && offset >= model.droppedTo && history.follows(partition))
      check(fetch.positions[0]!.offset >= scannedTo, `scans the markers before ${scannedTo} again`);
  });
}

function visibleRecords({ committed }: PartitionHistory, from: number, to: number): OffsetRecord[] {
  return committed
    .slice(indexAt(committed, from), indexAt(committed, to))
    .flatMap(({ outcome, records }) => (outcome === 'commit' ? records : []));
}

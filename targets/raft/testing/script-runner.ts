/**
 * Golden interaction scripts, modelled on the data-driven tests of etcd's raft. Each block has directives, a
 * line of dashes, and the expected output. `run` returns the script with the actual output, and the test
 * compares the file with it, or rewrites the file if `UPDATE_SCRIPTS=1` is set.
 *
 *   nodes 3 [snapshotEntries=5 …]       creates a cluster; with `down`, does not start it
 *   disk n1 term=3 [vote=n2] log=1,1,3  sets the node's disk contents before it starts
 *   start n1 …                          starts or restarts nodes
 *   crash n1 [keep=7]                   loses unsynced data, except `keep` bytes of the WAL
 *   wipe n1                             erases the disk of a node that is down
 *   corrupt n1 -40                      flips a bit in the WAL, here 40 bytes before the end
 *   fail n1 EIO                         fails all disk writes, until `fail n1 off`
 *   elect n1                            campaigns, delivers everything and prints the leader
 *   campaign n1                         expires the election timeout
 *   tick n1 300                         advances the node's clock by 300 ms
 *   deliver [n1->n2 [count]]            delivers until nothing is in flight, or one link once
 *   drop [n1->n2]                       drops the messages in flight
 *   duplicate n1->n2                    redelivers the messages in flight after the next one
 *   cut n1->n2 …, isolate n1, heal      partitions and heals links
 *   propose n1 [c1#3] write x 1         sends a client request: write x 1, cas x 1 2, read x
 *   change n1 join|leave|lead n4        requests a membership change or leadership transfer
 *   autosync off|on                     when off, syncs complete only on `sync n1`
 *   status [n1 …], log n1 …             prints node status or log entries
 */
import type { DiskError, NodeId } from '../../../src/index.ts';
import { writeChange } from '../admin.ts';
import { CONFIG } from '../consensus/config.ts';
import { noop } from '../consensus/entry.ts';
import { RecoveredLog } from '../consensus/recovered-log.ts';
import { Wal } from '../consensus/wal.ts';
import { casCommand, readQuery, writeCommand } from './registers.ts';
import { type Link, type ScriptSettings, ScriptWorld } from './script-env.ts';
import { describeEntry } from './script-format.ts';

type Fields = Readonly<Record<string, string>>;

export class ScriptRunner {
  #world: ScriptWorld | null = null;
  #output: string[] = [];
  #sequences = new Map<string, number>();

  /** Returns the script with its actual output. */
  run(script: string): string {
    return `${script
      .trimEnd()
      .split(/\n\n+/)
      .map((block) => this.#block(block))
      .join('\n\n')}\n`;
  }

  #block(block: string): string {
    const lines = block.split('\n');
    const dashes = lines.indexOf('----');
    const directives = dashes < 0 ? lines : lines.slice(0, dashes);
    if (directives.every((line) => line.startsWith('#'))) return directives.join('\n');
    this.#output = [];
    for (const line of directives) if (!line.startsWith('#')) this.#directive(line);
    return [...directives, '----', ...(this.#output.length === 0 ? ['ok'] : this.#output)].join('\n');
  }

  get #w(): ScriptWorld {
    if (this.#world === null) throw new Error('a script begins with `nodes`');
    return this.#world;
  }

  #directive(line: string): void {
    const tokens = line.trim().split(/\s+/);
    const run = this.#directives[tokens[0]!];
    if (run === undefined) throw new Error(`unknown directive ${tokens[0]}`);
    const rest = tokens.slice(1).filter((token) => !token.includes('=') || token.includes('->'));
    run(rest, fieldsOf(tokens));
  }

  readonly #directives: Readonly<Record<string, (rest: readonly string[], fields: Fields) => void>> = {
    nodes: (rest, fields) => this.#nodes(Number(rest[0]), rest.includes('down'), fields),
    disk: (rest, fields) => this.#disk(rest[0]!, fields),
    start: (rest) => {
      for (const id of rest) this.#w.start(id);
    },
    crash: (rest, fields) => this.#w.crash(rest[0]!, Number(fields.keep ?? 0)),
    wipe: (rest) => this.#w.disk(rest[0]!).wipe(),
    corrupt: (rest) => {
      const disk = this.#w.disk(rest[0]!);
      disk.corrupt(disk.logFile, Number(rest[1]));
    },
    fail: (rest) => {
      this.#w.disk(rest[0]!).failing = rest[1] === 'off' ? null : (rest[1] as DiskError);
    },
    elect: (rest) => this.#elect(rest[0]!),
    campaign: (rest) => this.#campaign(rest[0]!),
    tick: (rest) => this.#w.tick(rest[0]!, Number(rest[1])),
    deliver: (rest) => {
      if (rest.length === 0) this.#w.deliverAll();
      else this.#w.deliver(linkOf(rest[0]!), Number(rest[1] ?? Number.MAX_SAFE_INTEGER));
    },
    drop: (rest) => {
      for (const link of rest.length === 0 ? this.#w.links() : rest.map(linkOf)) this.#w.drop(link);
    },
    duplicate: (rest) => this.#w.duplicate(linkOf(rest[0]!)),
    cut: (rest) => this.#w.cut(rest.map(linkOf)),
    isolate: (rest) => this.#w.cut(rest.flatMap((id) => this.#around(id))),
    heal: () => this.#w.heal(),
    propose: (rest) => this.#propose(rest),
    change: (rest) => this.#change(rest),
    autosync: (rest) => {
      this.#w.autoSync = rest[0] === 'on';
    },
    sync: (rest) => {
      for (const id of rest) this.#print(`${id} synced ${this.#w.sync(id)}`);
    },
    status: (rest) => {
      for (const id of this.#nodesOf(rest)) this.#print(this.#status(id));
    },
    log: (rest) => {
      for (const id of this.#nodesOf(rest)) this.#print(this.#log(id));
    },
  };

  #print(line: string): void {
    this.#output.push(line);
  }

  #nodesOf(tokens: readonly string[]): readonly NodeId[] {
    return tokens.length === 0 ? this.#w.nodes : tokens;
  }

  #around(id: NodeId): Link[] {
    return this.#w.nodes
      .filter((other) => other !== id)
      .flatMap((other) => [
        { from: id, to: other },
        { from: other, to: id },
      ]);
  }

  #nodes(count: number, down: boolean, fields: Fields): void {
    const ids = Array.from({ length: count }, (_, i) => `n${i + 1}`);
    const settings: ScriptSettings = Object.fromEntries(
      Object.entries(fields).map(([name, value]) => [name, Number(value)]),
    );
    this.#world = new ScriptWorld(ids, settings, (line) => this.#print(line));
    this.#sequences.clear();
    if (!down) for (const id of ids) this.#world.start(id);
    this.#output = [];
  }

  #campaign(id: NodeId): void {
    this.#w.tick(id, (CONFIG.electionMinMs + CONFIG.electionMaxMs) / 2);
  }

  #elect(id: NodeId): void {
    this.#campaign(id);
    this.#w.deliverAll();
    this.#output = this.#output.filter((line) => line.includes('became-leader'));
  }

  /** Writes a log with the real WAL writer, as if left by an earlier process. */
  #disk(id: NodeId, fields: Fields): void {
    const disk = this.#w.disk(id);
    const state = { term: Number(fields.term), vote: fields.vote ?? '', isBootstrapped: true };
    const wal = new Wal(this.#w.env(id), {
      segmentBytes: CONFIG.segmentBytes,
      owner: { hardState: () => state, recovered: new RecoveredLog(), onSynced() {}, onDiskError() {} },
    });
    wal.recover(() => {
      wal.putHardState(state);
      const terms = (fields.log ?? '').split(',').filter((term) => term !== '');
      terms.forEach((term, i) => void wal.putEntry(i + 1, noop(Number(term))));
      wal.flush();
    });
    disk.settle(false);
    while (disk.settle(true) > 0);
  }

  #propose(tokens: readonly string[]): void {
    const to = tokens[0]!;
    const hasClient = /^c\d+(#\d+)?$/.test(tokens[1]!);
    const [client, given] = (hasClient ? tokens[1]! : 'c1').split('#') as [string, string?];
    const sequence = given === undefined ? (this.#sequences.get(client) ?? 0) + 1 : Number(given);
    this.#sequences.set(client, sequence);
    const [f, key, ...values] = tokens.slice(hasClient ? 2 : 1) as [string, string, ...string[]];
    const [first = null, second] = values.map((token) => JSON.parse(token));
    const attempt = { kind: 'request', session: client, sequence, attempt: 1, startIndex: 0 } as const;
    if (f === 'read') this.#w.request(client, to, { ...attempt, f: 'query', body: readQuery(key) });
    else {
      const body = f === 'cas' ? casCommand(key, first, second) : writeCommand(key, first);
      this.#w.request(client, to, { ...attempt, f: 'command', body });
    }
  }

  #change([to, f, node]: readonly string[]): void {
    const request = { kind: 'request', session: 'admin', startIndex: 0, sequence: 1, attempt: 1 } as const;
    const { since } = this.#w.program(to!)!.group.stableMembers()!;
    this.#w.request('admin', to!, { ...request, f: f as 'join', body: writeChange({ node: node!, since }) });
  }

  #status(id: NodeId): string {
    const status = this.#w.program(id)?.status();
    if (status === undefined) return `${id} down`;
    const { role, term, leader, commitIndex, lastIndex, durableIndex, snapshotIndex } = status;
    const progress = `commit=${commitIndex} last=${lastIndex} durable=${durableIndex} snapshot=${snapshotIndex}`;
    return `${id} ${role} term=${term} leader=${leader ?? '?'} ${progress}`;
  }

  #log(id: NodeId): string {
    const log = this.#w.program(id)?.group.log;
    if (log === undefined) return `${id} down`;
    const entries = log.slice(log.baseIndex + 1, log.lastIndex).map(describeEntry);
    return `${id} ${log.baseIndex + 1}: ${entries.join(' ')}`;
  }
}

function fieldsOf(tokens: readonly string[]): Fields {
  const pairs = tokens
    .filter((token) => /^\w+=/.test(token))
    .map((token) => token.split('=') as [string, string]);
  return Object.fromEntries(pairs);
}

function linkOf(token: string): Link {
  const [from, to] = token.split('->');
  return { from: from!, to: to! };
}

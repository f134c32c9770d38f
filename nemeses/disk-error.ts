/**
 * I/O errors: writes or syncs fail with `EIO`. After a failed sync, Linux marks the dirty pages clean: reads
 * still see them and the next sync succeeds, but they never reach the disk. A node may exit or stop
 * serving, so the heal restarts it. It must not retry the sync and acknowledge, nor trust what it reads back
 * after a restart without writing it again.
 *
 * It is opt-in, because few systems promise that: see Rebello et al., "Can Applications Recover from fsync
 * Failures?", USENIX ATC 2020.
 */
import {
  type DiskErrors,
  healAll,
  injectAndHeal,
  type Nemesis,
  type NodeId,
  type Random,
  restartExited,
  selectorsFrom,
  VICTIMS,
  whenDone,
} from '../src/index.ts';

const PAIR = { begin: 'fail-disk', end: 'unfail-disk', kind: 'disk-error' } as const;
const BRIEF_MS = 400;
const RATIOS = [0.1, 0.5, 1] as const;
const AFTERMATHS: readonly DiskErrors['aftermath'][] = ['keep', 'evict', 'reboot'];

const CALLS: Readonly<Record<DiskErrors['call'], string>> = {
  write: 'writes fail, and change nothing',
  fsync: 'syncs fail, and their data never reaches the disk',
};

const diskError: Nemesis = {
  name: 'disk-error',
  summary: 'fails writes or syncs with EIO; as on Linux, a sync that is retried succeeds without the data',
  needs: ['disk.error'],
  isOptIn: true,
  faults: [PAIR],
  nodesMayExit: true,
  targets: { ...VICTIMS, ...CALLS },
  parameters: {
    errorRatio: { unit: 'ratio', alias: 'errors', min: 0.001, max: 1, doc: 'share of the calls that fail' },
    aftermath: {
      unit: 'text',
      choices: AFTERMATHS,
      doc: 'at the heal, unwritten pages stay cached (keep), are evicted (evict), or the node reboots (reboot)',
    },
  },
  generator: (options) =>
    injectAndHeal({
      ...PAIR,
      ...options,
      briefMs: BRIEF_MS,
      how: (random: Random) => ({
        call: random.pick(selectorsFrom(options.targets, CALLS)),
        errorRatio: options.parameters?.errorRatio ?? random.pick(RATIOS),
        aftermath: options.parameters?.aftermath ?? random.pick(AFTERMATHS),
      }),
    }),
  finalGenerator: () => healAll(PAIR.end),
  invoke(op, cluster) {
    const { nodes, call, errorRatio, aftermath } = op.value as DiskErrors & { nodes: readonly NodeId[] };
    const { disk, process } = cluster.faults;
    if (op.f === PAIR.begin) return disk!.fail!(nodes, { call, errorRatio, aftermath });
    return whenDone(disk!.unfail!(nodes), ({ nodes: killed, ...effect }) =>
      whenDone(restartExited(nodes, cluster, effect), (healed) =>
        whenDone(process!.start(killed), () => healed),
      ),
    );
  },
};

export default diskError;

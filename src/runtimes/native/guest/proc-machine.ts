/** The directories `/proc` and `/sys`. They describe the simulated machine, and nothing of the host. */
import { hash3, hashString } from '../../../core/random.ts';
import { NS_PER_S } from '../../../core/time.ts';
import { MEMORY_BYTES } from '../../../sim/kernel/kernel.ts';
import { KERNEL, TICK_NS } from '../abi/constants.ts';
import { ints } from '../abi/words.ts';
import { EPOCH_S } from './clock.ts';
import { interfacesOf } from './interfaces.ts';
import type { GuestMachine } from './machine.ts';
import { INIT_PID } from './pid-namespace.ts';
import type { ProcDirectory, ProcEntries } from './proc-nodes.ts';
import { constants, directory, entryOf, file, fixedDirectory, lines, link } from './proc-nodes.ts';
import { processDirectory, threadDirectory } from './proc-process.ts';
import type { GuestProcess } from './process.ts';

const MEMORY_KB = MEMORY_BYTES / 1024;
const MEMORY_INFO = {
  ...{ MemTotal: MEMORY_KB, MemFree: MEMORY_KB / 2, MemAvailable: MEMORY_KB / 2, Buffers: 0, Cached: 0 },
  ...{ SwapCached: 0, Active: 0, Inactive: 0, SwapTotal: 0, SwapFree: 0, Dirty: 0, Writeback: 0, Shmem: 0 },
  ...{ Slab: 0, SReclaimable: 0, CommitLimit: MEMORY_KB, Committed_AS: 0 },
} as const;
const CPU_INFO = [
  ...['processor\t: 0', 'model name\t: simulated', 'cpu MHz\t\t: 1000.000', 'physical id\t: 0'],
  ...['siblings\t: 1', 'core id\t\t: 0', 'cpu cores\t: 1'],
  // The flags of x86-64-v2, for which start scripts test.
  'flags\t\t: fpu tsc cx8 cmov mmx fxsr sse sse2 syscall lm pni ssse3 cx16 sse4_1 sse4_2 popcnt lahf_lm',
  '',
] as const;
const TRAFFIC_HEADER = [
  'Inter-|   Receive                                                |  Transmit',
  ' face |bytes    packets errs drop fifo frame compressed multicast|' +
    'bytes    packets errs drop fifo colls carrier compressed',
] as const;
/** Linux's defaults, except that memory is always overcommitted. */
const SETTINGS = {
  fs: {
    ...{ 'aio-max-nr': 65_536, 'file-max': 1 << 20, nr_open: 1 << 20, 'pipe-max-size': 1 << 20 },
    inotify: { max_queued_events: 16_384, max_user_instances: 128, max_user_watches: 65_536 },
  },
  net: {
    core: {
      somaxconn: 4096,
      rmem_default: 212_992,
      rmem_max: 212_992,
      wmem_default: 212_992,
      wmem_max: 212_992,
    },
    ipv4: {
      ...{ ip_local_port_range: '32768\t60999', tcp_fin_timeout: 60, tcp_max_syn_backlog: 512 },
      ...{ tcp_keepalive_time: 7200, tcp_keepalive_intvl: 75, tcp_keepalive_probes: 9 },
    },
    ipv6: { bindv6only: 0 },
  },
  vm: { overcommit_memory: 1, overcommit_ratio: 50, max_map_count: 65_530, swappiness: 60 },
} as const;
const KERNEL_SETTINGS = {
  ...{ ostype: 'Linux', osrelease: KERNEL.release, version: KERNEL.version, domainname: '(none)' },
  ...{ pid_max: 1 << 22, 'threads-max': 65_536, ngroups_max: 65_536, cap_last_cap: 40, core_pattern: 'core' },
  sem: '32000\t1024000000\t500\t32000',
} as const;

function uuidOf(bytes: Buffer): string {
  bytes[6] = (bytes[6]! & 0x0f) | 0x40;
  bytes[8] = (bytes[8]! & 0x3f) | 0x80;
  return bytes.toString('hex').replace(/(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-');
}

function randomUuid({ task }: GuestProcess): string {
  const bytes = Buffer.alloc(16);
  task.entropy.fill(bytes);
  return uuidOf(bytes);
}

function bootId({ incarnation: { machine } }: GuestMachine): string {
  return uuidOf(ints(...[0, 1, 2, 3].map((i) => hash3(hashString(machine.label), machine.powerFailures, i))));
}

function activity({ processes, clock }: GuestMachine): string {
  const all = [...processes.values()];
  const busyTicks = Math.floor(all.reduce((sum, { cpu }) => sum + cpu.nowNs(), 0) / TICK_NS);
  const ticks = `${busyTicks} 0 0 ${Math.floor(clock.monotonicNs / TICK_NS) - busyTicks} 0 0 0 0 0 0`;
  const bootS = EPOCH_S + Math.floor(clock.wallOffsetNs / NS_PER_S);
  return lines(
    `cpu  ${ticks}`,
    `cpu0 ${ticks}`,
    'intr 0',
    'ctxt 0',
    `btime ${bootS}`,
    `processes ${all.length}`,
  );
}

/** A container has no limits. */
const CONTROL_GROUP = {
  ...{ 'cgroup.controllers': 'cpuset cpu io memory pids', 'cpuset.cpus.effective': 0, 'pids.max': 'max' },
  ...{ 'cpu.max': 'max 100000', 'cpu.weight': 100, 'memory.max': 'max', 'memory.high': 'max' },
  ...{ 'memory.swap.max': 'max', 'memory.current': 0 },
} as const;

function machineEntries(process: GuestProcess): ProcEntries {
  const { machine, pid } = process;
  const uptime = (): string => (machine.clock.monotonicNs / NS_PER_S).toFixed(2);
  const traffic = (): string[] =>
    interfacesOf(machine.stack).map(({ name }) => `${name.padStart(6)}:${' 0'.repeat(16)}`);
  const random = {
    uuid: file(() => lines(randomUuid(process))),
    boot_id: file(() => lines(bootId(machine))),
    entropy_avail: 256,
  };
  return {
    cpuinfo: file(() => lines(...CPU_INFO)),
    diskstats: file(() => ''),
    filesystems: file(() =>
      lines('nodev\tsysfs', 'nodev\ttmpfs', 'nodev\tproc', 'nodev\tdevtmpfs', '\text4'),
    ),
    loadavg: file(() => lines('0.00 0.00 0.00 1/1 1')),
    meminfo: file(() => lines(...Object.entries(MEMORY_INFO).map(([name, kB]) => `${name}: ${kB} kB`))),
    mounts: link(() => 'self/mounts'),
    net: directory(() => ({ dev: file(() => lines(...TRAFFIC_HEADER, ...traffic())) })),
    self: link(() => `${pid}`),
    stat: file(() => activity(machine)),
    swaps: file(() => lines('Filename\t\t\t\tType\t\tSize\t\tUsed\t\tPriority')),
    sys: constants({ ...SETTINGS, kernel: { ...KERNEL_SETTINGS, hostname: machine.hostname, random } }),
    'thread-self': link(() => `${pid}/task/${machine.scheduler.running?.id ?? pid}`),
    uptime: file(() => lines(`${uptime()} ${uptime()}`)),
    vmstat: file(() => lines('pgpgin 0', 'pgpgout 0', 'pswpin 0', 'pswpout 0', 'pgfault 0', 'pgmajfault 0')),
    version: file(() =>
      lines(`Linux version ${KERNEL.release} (faultline@faultline) (gcc) ${KERNEL.version}`),
    ),
  };
}

export function procDirectory(process: GuestProcess): ProcDirectory {
  const all = (): GuestProcess[] => [...process.machine.processes.values()];
  const ofMachine = fixedDirectory(() => machineEntries(process));
  return {
    type: 'directory',
    entries: () => ({
      ...ofMachine.entries(),
      ...Object.fromEntries(all().map((each) => [each.pid, processDirectory(each)])),
    }),
    find(name) {
      if (!/^\d+$/.test(name)) return entryOf(ofMachine, name);
      // The command stands in for the engine's init, because scripts log to `/proc/1/fd/1`.
      const main = name === `${INIT_PID}` ? process.machine.pidNamespace?.main : undefined;
      const named = main ?? all().find(({ pid }) => `${pid}` === name);
      if (named !== undefined) return processDirectory(named);
      const thread = all()
        .flatMap(({ threads }) => threads)
        .find(({ id }) => `${id}` === name);
      return thread && threadDirectory(thread);
    },
  };
}

export function sysDirectory({ machine, files }: GuestProcess): ProcDirectory {
  const topology = { core_id: 0, physical_package_id: 0, thread_siblings: 1, thread_siblings_list: 0 };
  const cpu = { online: 0, possible: 0, present: 0, kernel_max: 0, cpu0: { topology } };
  const interfaces = interfacesOf(machine.stack).map((each) => [
    each.name,
    {
      address: each.hardwareAddress.toString('hex').replace(/..(?!$)/g, '$&:'),
      ifindex: each.index,
      mtu: each.mtu,
      operstate: each.isLoopback ? 'unknown' : 'up',
      type: each.hardwareType,
    },
  ]);
  const ofContainer = files.vfs.mounts === undefined ? {} : { fs: { cgroup: CONTROL_GROUP } };
  return constants({
    devices: { system: { cpu } },
    class: { net: Object.fromEntries(interfaces) },
    ...ofContainer,
  });
}

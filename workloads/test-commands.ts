/**
 * Runs the test commands in the containers of a Compose project. The client reports which commands exist, so
 * the history records them; this generator applies the scheduling rules of their prefixes. In a project
 * without commands, it probes the services in turn. A team's existing tests have no prefix, and run serially.
 */
import { testCommands } from '../checkers/test-commands.ts';
import {
  type Asked,
  type CommandListing,
  type Context,
  commandKind,
  type Generator,
  type GeneratorEvent,
  type GeneratorLike,
  type Invocation,
  nextOpThen,
  once,
  phases,
  type Random,
  TEST_COMMANDS,
  type TestCommand,
  type Workload,
} from '../src/index.ts';

const FINAL_LISTING_ATTEMPTS = 3;
/** Below 1, so that parallel drivers overlap for a while between two serial ones. */
const SERIAL_TURN_RATIO = 0.25;

function run(command: TestCommand): Invocation {
  return { f: 'run', value: command };
}

/** Invokes `f` alone until it returns a listing, then continues with what `next` makes of it. */
class AfterListing implements Generator {
  readonly #f: string;
  readonly #next: (listing: CommandListing, random: Random) => GeneratorLike;
  readonly #attemptsLeft: number;
  readonly #isInFlight: boolean;

  constructor(
    f: string,
    next: (listing: CommandListing, random: Random) => GeneratorLike,
    { attemptsLeft = Number.POSITIVE_INFINITY, isInFlight = false } = {},
  ) {
    this.#f = f;
    this.#next = next;
    this.#attemptsLeft = attemptsLeft;
    this.#isInFlight = isInFlight;
  }

  op(context: Context): Asked {
    if (this.#isInFlight) return 'pending';
    if (this.#attemptsLeft === 0) return null;
    const waiting = { attemptsLeft: this.#attemptsLeft - 1, isInFlight: true };
    return nextOpThen({ f: this.#f, value: null }, context, new AfterListing(this.#f, this.#next, waiting));
  }

  update({ random }: Context, { op }: GeneratorEvent): GeneratorLike {
    if (op.f !== this.#f || op.type === 'invoke') return this;
    const listing = op.value as CommandListing | null;
    if (op.type === 'ok' && Array.isArray(listing?.commands)) return this.#next(listing, random);
    return new AfterListing(this.#f, this.#next, { attemptsLeft: this.#attemptsLeft });
  }
}

interface LoadState {
  /** The commands that may still be started. */
  readonly commands: readonly TestCommand[];
  /** By thread. */
  readonly running: ReadonlyMap<number, TestCommand>;
  /** A serial driver that was selected and waits for the other drivers to finish. */
  readonly queued?: TestCommand | undefined;
}

class Load implements Generator {
  readonly #state: LoadState;

  constructor(state: LoadState) {
    this.#state = state;
  }

  op(context: Context): Asked {
    const { commands, running, queued } = this.#state;
    if (commands.length === 0) return null;
    const candidates = commands.filter((command) => this.#mayStart(command, context.threadCount));
    const thread = context.someFree();
    if (thread === undefined || candidates.length === 0) return 'pending';
    const command = context.random.pick(candidates);
    const isSingleton = is(command, 'singleton_driver');
    const next = new Load({
      commands: isSingleton ? commands.filter((other) => other !== command) : commands,
      running: new Map(running).set(thread, command),
      queued: command === queued ? undefined : (queued ?? this.#maybeQueue(command, context.random)),
    });
    return [{ ...run(command), type: 'invoke', thread, timeNs: context.timeNs }, next];
  }

  /** Overlapping drivers would starve the serial ones, so a serial driver reserves its turn. */
  #maybeQueue(started: TestCommand, random: Random): TestCommand | undefined {
    if (!is(started, 'parallel_driver')) return undefined;
    const driver = random.pick(this.#state.commands.filter((command) => !is(command, 'anytime')));
    return is(driver, 'serial_driver') && random.chance(SERIAL_TURN_RATIO) ? driver : undefined;
  }

  #mayStart(command: TestCommand, threadCount: number): boolean {
    const { commands, queued } = this.#state;
    const running = [...this.#state.running.values()];
    const drivers = running.filter((each) => !is(each, 'anytime'));
    // Neither drivers nor anytime commands may take every thread, because both may loop forever.
    const hasBoth =
      commands.some((each) => is(each, 'anytime')) && commands.some((each) => !is(each, 'anytime'));
    const share = hasBoth ? Math.max(1, threadCount - 1) : threadCount;
    if (is(command, 'anytime')) return !running.includes(command) && running.length - drivers.length < share;
    if (queued !== undefined) return command === queued && drivers.length === 0;
    if (!is(command, 'parallel_driver')) return drivers.length === 0;
    return drivers.length < share && drivers.every((each) => is(each, 'parallel_driver'));
  }

  update(_context: Context, { op, thread }: GeneratorEvent): GeneratorLike {
    const command = this.#state.running.get(thread);
    if (op.type === 'invoke' || command === undefined) return this;
    const running = new Map(this.#state.running);
    running.delete(thread);
    // A singleton that could not be started has not had its one execution.
    const mustRerun = op.type === 'fail' && is(command, 'singleton_driver');
    return new Load({
      ...this.#state,
      running,
      commands: [...this.#state.commands, ...(mustRerun ? [command] : [])],
    });
  }
}

class Probes implements Generator {
  readonly #services: readonly string[];

  constructor(services: readonly string[]) {
    this.#services = services;
  }

  op(context: Context): Asked {
    const [service, ...others] = this.#services;
    if (service === undefined) return null;
    return nextOpThen({ f: 'probe', value: { service } }, context, new Probes([...others, service]));
  }

  update(): GeneratorLike {
    return this;
  }
}

function is({ command }: TestCommand, kind: ReturnType<typeof commandKind>): boolean {
  return commandKind(command) === kind;
}

/** A run has either one singleton driver, or the parallel and serial drivers. */
function load({ commands, first, services }: CommandListing, random: Random): GeneratorLike {
  if (services !== undefined) return new Probes(services);
  if (first !== undefined && first.exitCode !== 0) return null;
  const anytime = commands.filter((command) => is(command, 'anytime'));
  const singletons = commands.filter((command) => is(command, 'singleton_driver'));
  const repeated = commands.filter((command) => !anytime.includes(command) && !singletons.includes(command));
  const choices = [...singletons.map((singleton) => [singleton]), ...(repeated.length > 0 ? [repeated] : [])];
  const drivers = choices.length === 0 ? [] : random.pick(choices);
  return new Load({ commands: [...drivers, ...anytime], running: new Map() });
}

function finals({ commands }: CommandListing): GeneratorLike {
  return phases(...commands.map((command) => once(run(command))));
}

const workload: Workload = {
  name: TEST_COMMANDS,
  summary: "runs your existing tests, or the Antithesis test commands in a Compose project's containers",
  operations: [
    {
      f: 'setup',
      access: 'other',
      takes: 'null',
      gives: '{ template, commands, first?, services?, readyTimeoutS? }',
      doc: 'Runs one `first_` command, at most once, and lists the drivers and `anytime_` commands.',
    },
    {
      f: 'run',
      access: 'write',
      takes: '{ service, command, phase? }',
      gives: '{ service, command, phase?, exitCode, output? }',
      doc: 'Executes the command. `ok`: it exited by itself, with any code. `info`: it was killed.',
    },
    {
      f: 'probe',
      access: 'other',
      takes: '{ service }',
      gives: '{ service, found, tcpOnlyPorts?, loopbackPorts? }',
      doc: 'Replaces `run` if `setup` finds no command. `ok`: the service passes its health check or port probe.',
    },
    {
      f: 'list-final',
      access: 'other',
      takes: 'null',
      gives: '{ template, commands, skipped? }',
      doc: 'Lists the `finally_` and `eventually_` commands, which run after all faults are healed.',
    },
  ],
  generator: () => new AfterListing('setup', load),
  finalGenerator: () => new AfterListing('list-final', finals, { attemptsLeft: FINAL_LISTING_ATTEMPTS }),
  isFair: (ops) => ops.some(({ f }) => f === 'setup'),
  checkers: () => [testCommands()],
};

export default workload;

/**
 * Which functions of native programs run in a seed. The runtime sets a breakpoint on each function that no
 * earlier seed has reached, so a soak pays for a function once. Setting the breakpoints costs about 2 ms at
 * each start of Redis, which has 4,300 functions.
 */

export interface NativeFunction {
  /** Null in a stripped program. */
  readonly name: string | null;
  /** Set for Go. The path is the one that the compiler has recorded. */
  readonly file?: string;
  readonly line?: number;
}

export interface NativeProgram {
  /** Absolute. */
  readonly file: string;
  /** The file name by which it was executed, which may be that of a link. */
  readonly name: string;
  /** The id differs after the file has been rebuilt. */
  readonly id: string;
  readonly functions: readonly NativeFunction[];
}

/** What a soak sends along with a seed. */
export interface WatchRequest {
  /** The file names of the programs to watch. Default: the user's own programs. */
  readonly names?: readonly string[] | undefined;
  /** For each program of earlier seeds, by id: the indices of the functions that are still to be watched. */
  readonly unreached: Readonly<Record<string, readonly number[]>>;
}

/** What a seed sends back for each program that it has executed. */
export interface ProgramCoverage {
  readonly id: string;
  /** Set if the request did not know the program. */
  readonly program?: NativeProgram;
  /** The indices of the watched functions that have run. */
  readonly ran: readonly number[];
  /** The seed ran differently without the breakpoints. */
  readonly isDisturbed?: true;
}

interface Watched {
  readonly program: NativeProgram;
  readonly before: readonly number[];
  readonly unreached: Set<number>;
}

export class FunctionWatch {
  readonly #request: WatchRequest;
  readonly #watched = new Map<string, Watched>();

  constructor(request: WatchRequest) {
    this.#request = request;
  }

  get names(): readonly string[] | undefined {
    return this.#request.names;
  }

  /** The indices of the functions that need a breakpoint. The runtime deletes each one that runs. */
  unreachedOf(program: NativeProgram): Set<number> {
    if (!this.#watched.has(program.id)) {
      const before = this.#request.unreached[program.id] ?? [...program.functions.keys()];
      this.#watched.set(program.id, { program, before, unreached: new Set(before) });
    }
    return this.#watched.get(program.id)!.unreached;
  }

  /** The programs that have had breakpoints, and those that the request did not know. */
  get programs(): ProgramCoverage[] {
    return [...this.#watched].flatMap(([id, { program, before, unreached }]) => {
      const ran = before.filter((index) => !unreached.has(index));
      if (!(id in this.#request.unreached)) return { id, program, ran };
      return before.length === 0 ? [] : { id, ran };
    });
  }
}

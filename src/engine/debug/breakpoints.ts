/**
 * Breakpoints in the user's code, set through an inspector session of this process. They pause the user's
 * debugger too, and the code under test stays as it is.
 */
import { type Debugger, Session } from 'node:inspector';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { LinkedMap, type SourceLocation } from '../../runtimes/node/loader/source-maps.ts';

const BUILD = fileURLToPath(new URL('../../..', import.meta.url));
const TARGETS = path.join(BUILD, 'targets', path.sep);
/** A script with more positions, such as a bundle, gets a breakpoint for each line only. */
const POSITIONS_MAX = 5000;
/** A global variable: in a simulated program, `globalThis` is another object. */
const CALLBACK = '__faultline_reach';

export interface Statement {
  readonly position: Debugger.Location;
  readonly source: SourceLocation;
}

export class Breakpoints {
  readonly #session = new Session();
  readonly #scripts: Debugger.ScriptParsedEventDataType[] = [];
  #isEnabled = false;

  constructor() {
    this.#session.connect();
    this.#session.on('Debugger.scriptParsed', ({ params }) => this.#scripts.push(params));
  }

  /** Of all scripts that this process has loaded. */
  userStatements(): Statement[] {
    this.#enable();
    return this.#scripts.filter(({ url }) => isOfUser(url)).flatMap((script) => this.#statementsOf(script));
  }

  /**
   * Reports each of the statements before it runs. It does not pause: after a pause without a debugger, Node
   * would never end its next wait for one.
   */
  watch(statements: readonly Statement[], onReach: (statement: Statement) => void): void {
    this.#enable();
    const value = (i: number) => void onReach(statements[i]!);
    Object.defineProperty(globalThis, CALLBACK, { value, configurable: true });
    for (const [i, { position }] of statements.entries())
      this.#post('setBreakpoint', {
        location: position,
        condition: `${CALLBACK}(${i})`,
      });
  }

  /** Pauses the attached debugger there, once. */
  pauseAt({ position }: Statement): void {
    this.#enable();
    const set = this.#post<Debugger.SetBreakpointReturnType>('setBreakpoint', { location: position });
    this.#session.on('Debugger.paused', ({ params }) => {
      // Stepping skips a file only if every enabled session says so.
      if (params.hitBreakpoints?.some((id) => id === set?.breakpointId)) this.#disable();
    });
  }

  setActive(active: boolean): void {
    if (this.#isEnabled) this.#post('setBreakpointsActive', { active });
  }

  #disable(): void {
    if (this.#isEnabled) this.#post('disable');
    this.#isEnabled = false;
  }

  close(): void {
    this.#disable();
    this.#session.disconnect();
    Reflect.deleteProperty(globalThis, CALLBACK);
  }

  #enable(): void {
    if (!this.#isEnabled) this.#post('enable');
    this.#isEnabled = true;
  }

  #statementsOf(script: Debugger.ScriptParsedEventDataType): Statement[] {
    const file = fileURLToPath(script.url);
    const map = LinkedMap.of(file, `//# sourceMappingURL=${script.sourceMapURL}`);
    const statements = this.#positionsIn(script).flatMap(({ type, ...position }) => {
      const { lineNumber, columnNumber = 0 } = position;
      const column = columnNumber + 1 - (lineNumber === 0 ? script.startColumn : 0);
      const evaluated = { file, line: lineNumber + 1, column };
      // What the map lacks is the wrapper, or a compiler's helper.
      const source = map === undefined ? evaluated : map.locate(evaluated);
      if (source === undefined || type === 'return') return [];
      return file.startsWith(TARGETS) || !isInPackage(source.file) ? { position, source } : [];
    });
    if (statements.length <= POSITIONS_MAX) return statements;
    return statements.filter(
      ({ position }, i) => position.lineNumber !== statements[i - 1]?.position.lineNumber,
    );
  }

  /** V8 returns them in pages. */
  #positionsIn({ scriptId }: Debugger.ScriptParsedEventDataType): Debugger.BreakLocation[] {
    const all: Debugger.BreakLocation[] = [];
    for (;;) {
      const { lineNumber = 0, columnNumber = -1 } = all.at(-1) ?? {};
      const start = { scriptId, lineNumber, columnNumber: Math.max(0, columnNumber + 1) };
      const found = this.#post<Debugger.GetPossibleBreakpointsReturnType>('getPossibleBreakpoints', {
        start,
      });
      const page = found?.locations.filter(
        (each) => each.lineNumber > lineNumber || each.columnNumber! >= start.columnNumber,
      );
      if (page === undefined || page.length === 0) return all;
      all.push(...page);
    }
  }

  /** A session in the same thread responds at once. Undefined for an error, such as a collected script. */
  #post<T>(method: string, params: object = {}): T | undefined {
    let response: T | undefined;
    this.#session.post(`Debugger.${method}`, params, (error, result) => {
      if (error === null) response = result as T;
    });
    return response;
  }
}

/** The programs of the bundled targets count as the user's. */
function isOfUser(url: string): boolean {
  if (!url.startsWith('file:///')) return false;
  const file = fileURLToPath(url);
  if (file.startsWith(TARGETS)) return !/[\\/](invariants|clients)[\\/.]/.test(file.slice(TARGETS.length));
  return !file.startsWith(BUILD) && !isInPackage(file);
}

function isInPackage(file: string): boolean {
  return file.split(path.sep).includes('node_modules');
}

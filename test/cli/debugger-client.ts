/** A debugger as an editor is one: it speaks the inspector protocol, and knows files only by source maps. */
import { once } from 'node:events';
import { SourceMap } from 'node:module';
import path from 'node:path';
import { decode } from '@jridgewell/sourcemap-codec';
import { WebSocket } from 'ws';

export class DebuggerClient {
  url;
  #socket;
  #id = 0;
  #scripts = new Map();

  /** Connects to the address that the command prints. */
  static async of(command) {
    const client = new DebuggerClient();
    client.url = await new Promise((resolve, reject) => {
      let text = '';
      command.stderr.on('data', (chunk) => {
        text += chunk;
        if (text.includes('For help')) resolve(/ws:\S+/.exec(text)[0]);
      });
      command.then(() => reject(new Error(text)));
    });
    await client.#connect();
    return client;
  }

  async #connect() {
    const socket = new WebSocket(this.url);
    this.#socket = socket;
    socket.on('message', (data) => {
      const { id, method, params, result, error } = JSON.parse(data);
      socket.emit(method ?? `response ${id}`, params ?? { result, error });
    });
    socket.on('Debugger.scriptParsed', ({ scriptId, url, sourceMapURL }) => {
      if (!sourceMapURL?.startsWith('data:')) return;
      const map = JSON.parse(Buffer.from(sourceMapURL.split(',')[1], 'base64'));
      this.#scripts.set(scriptId, { ...map, sources: map.sources.map((each) => new URL(each, url).href) });
    });
    await once(socket, 'open');
    await this.send('Debugger.enable');
  }

  async send(method, params = {}) {
    const id = ++this.#id;
    this.#socket.send(JSON.stringify({ id, method, params }));
    const [{ result, error }] = await once(this.#socket, `response ${id}`);
    if (error !== undefined) throw new Error(error.message);
    return result;
  }

  /** Sends a command, and returns the innermost frame of the next pause. */
  async until(method) {
    const paused = once(this.#socket, 'Debugger.paused');
    await this.send(method);
    const [{ callFrameId, functionName, location }] = (await paused)[0].callFrames;
    const map = this.#scripts.get(location.scriptId);
    const entry = map && new SourceMap(map).findEntry(location.lineNumber, location.columnNumber);
    return {
      functionName,
      at: entry && `${path.basename(entry.originalSource)}:${entry.originalLine + 1}`,
      read: async (expression) => {
        const request = { callFrameId, expression, returnByValue: true };
        return (await this.send('Debugger.evaluateOnCallFrame', request)).result.value;
      },
    };
  }

  /** Returns a function that removes the breakpoint. */
  async breakAt(name, line) {
    const [scriptId, { mappings }] = [...this.#scripts].findLast(([, map]) =>
      map.sources[0].endsWith(`/${name}`),
    );
    const lines = decode(mappings);
    const isOnLine = (segment) => segment[2] === line - 1;
    const lineNumber = lines.findIndex((segments) => segments.some(isOnLine));
    const location = { scriptId, lineNumber, columnNumber: lines[lineNumber].find(isOnLine)[0] };
    const { breakpointId } = await this.send('Debugger.setBreakpoint', { location });
    return () => this.send('Debugger.removeBreakpoint', { breakpointId });
  }

  /** Lets the command run to its end. */
  detach() {
    this.#socket.close();
  }
}

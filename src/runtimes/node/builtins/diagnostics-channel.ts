/**
 * `node:diagnostics_channel`. Node has one set of channels per process, whereas each program needs its own.
 */
import real, { type Channel, type ChannelListener } from 'node:diagnostics_channel';
import type { ProgramHost } from '../program-host.ts';
import { overriding } from './unsupported.ts';

type Name = string | symbol;

const TRACE_EVENTS = ['start', 'end', 'asyncStart', 'asyncEnd', 'error'];

function diagnosticsChannel(host: ProgramHost): object {
  const channels = new Map<Name, Channel>();

  function create(name: Name): Channel {
    const own = real.channel(Symbol());
    // Node reports what a subscriber throws to the real process.
    const guarded = new WeakMap<ChannelListener, ChannelListener>();
    const guard = (listener: ChannelListener): ChannelListener => {
      if (typeof listener !== 'function') return listener;
      const rethrow = (error: unknown) => {
        throw error;
      };
      if (!guarded.has(listener)) {
        const wrapper: ChannelListener = (message) => {
          try {
            listener(message, name);
          } catch (error) {
            process.nextTick(rethrow, error);
          }
        };
        guarded.set(listener, wrapper).set(wrapper, wrapper);
      }
      return guarded.get(listener)!;
    };
    // Looked up at each call: a channel changes its prototype with its first subscriber.
    for (const method of ['subscribe', 'unsubscribe'] as const)
      own[method] = (listener) => Object.getPrototypeOf(own)[method].call(own, guard(listener));
    Object.assign(own, { name });
    if (typeof name === 'string' && name.startsWith('http.')) {
      const forward = (message: unknown) => host.isRunning && own.publish(message);
      real.subscribe(name, forward);
      host.onEnd(() => real.unsubscribe(name, forward));
    }
    return own;
  }

  function channel(name: Name): Channel {
    if (!channels.has(name)) channels.set(name, create(name));
    return channels.get(name)!;
  }

  return overriding(real, {
    channel,
    hasSubscribers: (name: Name) => channels.get(name)?.hasSubscribers ?? false,
    subscribe: (name: Name, listener: ChannelListener) => channel(name).subscribe(listener),
    unsubscribe: (name: Name, listener: ChannelListener) => channel(name).unsubscribe(listener),
    tracingChannel: (given: unknown) =>
      real.tracingChannel(
        (typeof given === 'string'
          ? Object.fromEntries(TRACE_EVENTS.map((event) => [event, channel(`tracing:${given}:${event}`)]))
          : given) as never,
      ),
  });
}

export const DIAGNOSTICS_MODULES = { diagnostics_channel: diagnosticsChannel } as const;

/** A one-node register that executes `trouble` from its twentieth request on. */
export function stallingRegister(trouble: string): string {
  return `
import { valueCodec } from 'faultline';
export default {
  name: 'register', summary: 'a register that stops responding', protocol: valueCodec(), nodeCount: 1,
  program(env) {
    const values = new Map();
    let requests = 0;
    return {
      onStart() {},
      onMessage(from, { id, f, key, value }) {
        if (++requests >= 20) { ${trouble} }
        const old = values.get(key) ?? null;
        const ok = f !== 'cas' || value[0] === old;
        if (ok && f !== 'read') values.set(key, f === 'cas' ? value[1] : value);
        env.send(from, { id, ok, value: f === 'read' ? old : value });
      },
    };
  },
  clients: {
    register(env, node) {
      let id = 0;
      let respond;
      return {
        invoke({ f, key, value }, done) {
          respond = done;
          env.send(node, { id: ++id, f, key, value });
        },
        onMessage(_, { id: replyId, ok, value }) {
          if (replyId === id) respond(ok ? { type: 'ok', value } : { type: 'fail', error: 'precondition-failed' });
        },
        close() {},
      };
    },
  },
};`;
}

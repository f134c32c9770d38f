/** The bundled models, exported together as `models` because some share a name with a checker. */
export { appendList } from '../../../checkers/lib/models/append-list.ts';
export { bank } from '../../../checkers/lib/models/bank.ts';
export { casRegister } from '../../../checkers/lib/models/cas-register.ts';
export { counter } from '../../../checkers/lib/models/counter.ts';
export { fencedMutex } from '../../../checkers/lib/models/fenced-mutex.ts';
export { fifoQueue } from '../../../checkers/lib/models/fifo-queue.ts';
export { kv } from '../../../checkers/lib/models/kv.ts';
export { multiRegister } from '../../../checkers/lib/models/multi-register.ts';
export { mutex } from '../../../checkers/lib/models/mutex.ts';
export { priorityQueue } from '../../../checkers/lib/models/priority-queue.ts';
export { reentrantMutex } from '../../../checkers/lib/models/reentrant-mutex.ts';
export { register } from '../../../checkers/lib/models/register.ts';
export { set } from '../../../checkers/lib/models/set.ts';
export { stack } from '../../../checkers/lib/models/stack.ts';

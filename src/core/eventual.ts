/**
 * A result that needs the cluster to keep running. It takes a callback, which a simulator can call within
 * an event. A nemesis can also await those that its `cluster.faults` return.
 */
export type Eventual<T> = (done: (value: T) => void) => void;

/** Types of observe.mjs, which is plain JavaScript so that the recorder runs without a build. */
import type { ChildProcess } from 'node:child_process';

/** The values at a dotted path, where `*` stands for every element of an array. */
export function valuesAt(json: unknown, field: string): unknown[];

/** Waits until a `faultline serve` process prints its address. */
export function listeningUrl(child: ChildProcess): Promise<string>;
export function withLostWrites(server: string): string;
export function targetFacts(target: object): object;
export const RELEASES: Readonly<Record<string, string>>;

/** Announces how far the reading of a history has come, to whichever part of the process subscribes. */
import { channel } from 'node:diagnostics_channel';

export interface ReadProgress {
  readonly lineCount: number;
  readonly charCount: number;
}

const CHANNEL = channel('faultline:read-progress');

export function publishReadProgress(progress: ReadProgress): void {
  CHANNEL.publish(progress);
}

export function onReadProgress(listener: (progress: ReadProgress) => void): void {
  CHANNEL.subscribe((progress) => listener(progress as ReadProgress));
}

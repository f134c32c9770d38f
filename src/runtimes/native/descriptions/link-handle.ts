/** A symbolic link that was opened with `O_PATH`. glibc does that to learn whether a name is one. */
import { Description } from '../../../sim/kernel/descriptors.ts';
import type { Stat } from '../../../sim/kernel/fs/stat.ts';

export class LinkHandle extends Description {
  readonly stat: Stat;

  constructor(stat: Stat) {
    super();
    this.stat = stat;
  }
}

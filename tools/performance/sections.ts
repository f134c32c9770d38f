/** The sections of the performance page, in the page's order. */
import type { Section } from './figure.ts';
import { BUG_SECTIONS } from './sections/bugs.ts';
import { HARNESS_SECTIONS } from './sections/harness.ts';
import { SYSTEM_SECTIONS } from './sections/systems.ts';

export const SECTIONS: readonly Section[] = [...HARNESS_SECTIONS, ...SYSTEM_SECTIONS, ...BUG_SECTIONS];

/** The slowest commands of the baseline, and those that repeat a command on another fixture. */
import { describe } from 'vitest';
import { needing } from '../native-simulation/project.ts';
import { testRecordedCommands } from './recorded-commands.ts';

testRecordedCommands('nightly');

const { title, ...options } = needing('a run of a native program', ['redis-server']);
describe(title, options, () => testRecordedCommands('native'));

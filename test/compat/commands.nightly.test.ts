/** The slowest commands of the baseline, and those that repeat a command on another fixture. */
import { testRecordedCommands } from './recorded-commands.ts';

testRecordedCommands('nightly');

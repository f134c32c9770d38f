/** The commands of the baseline that run many seeds or trials, start programs, or render reports. */
import { testRecordedCommands } from './recorded-commands.ts';

testRecordedCommands('integration');

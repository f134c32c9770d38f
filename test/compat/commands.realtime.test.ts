/** The command of the baseline that starts real nodes. */
import { testRecordedCommands } from './recorded-commands.ts';

testRecordedCommands('realtime');

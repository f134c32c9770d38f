/** The controls of the findings in third-party servers are valid. */
import { testOptionFiles } from './findings.ts';

await testOptionFiles('controls', 0);

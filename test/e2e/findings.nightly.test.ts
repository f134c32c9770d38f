/** The published anomalies of third-party servers are reproduced. */
import { testOptionFiles } from './findings.ts';

await testOptionFiles('findings', 1);

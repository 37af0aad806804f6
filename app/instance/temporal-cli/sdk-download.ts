/**
 * Makes the SDK download a CLI into FOLDER. The only way that the SDK offers to do this is to start a server.
 *
 * Usage: sdk-download.js FOLDER VERSION
 */
import { TestWorkflowEnvironment } from '@temporalio/testing';
import { dieWithParent } from '../process/die-with-parent.js';

dieWithParent();
const [downloadDir = '', version = ''] = process.argv.slice(2);
const executable = { type: 'cached-download', downloadDir, version } as const;
const environment = await TestWorkflowEnvironment.createLocal({ server: { executable } });
await environment.teardown();
process.exit(0);

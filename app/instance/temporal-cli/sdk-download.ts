/** Usage: sdk-download.js FOLDER VERSION. Makes the SDK fetch a CLI into FOLDER; the only way it offers is to start a server from it. */
import { TestWorkflowEnvironment } from '@temporalio/testing';
import { dieWithParent } from '../process/die-with-parent.js';

dieWithParent();
const [downloadDir = '', version = ''] = process.argv.slice(2);
const executable = { type: 'cached-download', downloadDir, version } as const;
const environment = await TestWorkflowEnvironment.createLocal({ server: { executable } });
await environment.teardown();
process.exit(0);

import { setMaxListeners } from 'node:events';
import { parseArgs } from 'node:util';
import { dieWithParent, waitForRelease } from '../instance/process/die-with-parent.js';
import { startBackgroundTasks } from './background-tasks.js';
import { openComponents } from './components.js';
import { protectConfiguredFiles } from './protected-files.js';
import { connectQueues, createWorkers } from './queues.js';
import { openWorkerRuntime } from './runtime.js';
import { startHealthServer, startIntakeServer, startListServer, startWebServer } from './servers.js';
import { readWorkerSettings } from './settings.js';

/**
 * Entry point of a worker process. Runs the workflows and activities of the main queue. The `watch` activity has its
 * own queue, so that a busy worker never stalls monitoring. The process exits with its parent and shuts down gracefully
 * on SIGTERM.
 *
 * Usage: worker/main.js --settings FILE [--preload]
 */
dieWithParent();
const { values } = parseArgs({ options: { settings: { type: 'string' }, preload: { type: 'boolean' } } });
if (values.preload) await waitForRelease();
const settings = await protectConfiguredFiles(await readWorkerSettings(values.settings ?? ''));
const stopped = new AbortController();
setMaxListeners(0, stopped.signal);

const runtime = await openWorkerRuntime(settings);
const components = await openComponents(runtime, stopped.signal);
const queues = await connectQueues(runtime);
// Import the web server only if it is enabled. The import is awaited later, so that it overlaps with worker start-up.
const webModule = settings.web && import('../web/server.js');
const workers = await createWorkers(runtime, components, queues);
const web = await startWebServer(runtime, components, queues, webModule);
const lists = await startListServer(runtime, components);
const intake = await startIntakeServer(runtime, components);
// The parent process reports the worker as up as soon as /healthz responds, so every step that can fail startup must
// come before this one.
const server = await startHealthServer(runtime, components);

// The other workers take over as soon as the monitors have stopped, while this one lets its last activities finish.
const unwatched = new AbortController();
setMaxListeners(0, unwatched.signal);
const running = Promise.all([
  workers.main.run(),
  workers.own?.run(),
  workers.watch.run().finally(() => unwatched.abort()),
  components.own(unwatched.signal),
]);
runtime.log.info({ address: settings.address, queue: workers.main.options.taskQueue }, 'worker is up');
const backgroundTasks = startBackgroundTasks(runtime, components, stopped.signal);
await running;

stopped.abort();
await backgroundTasks;
await queues.tracer?.close();
await components.activityDeps.slack?.close();
await intake?.close();
await web?.close();
await lists.close();
await server.close();
runtime.stopPump();
await components.closeSubjectContexts();
runtime.slowdown.close();
await queues.native.close();
await runtime.connection.close();

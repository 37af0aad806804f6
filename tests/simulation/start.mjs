/** Runs the simulation from its sources. It replaces parts of Node before Medic loads, so it needs its own process. */
import { register } from 'node:module';
import { setFlagsFromString } from 'node:v8';

// As in a real worker, inlining costs more than it saves.
setFlagsFromString('--no-turbo-inlining');
register('../../scripts/test/shared-modules/loader.mjs', import.meta.url);
register('./platform/import-hook.mjs', import.meta.url);
await import('./platform/install.ts');
await import('./main.ts');

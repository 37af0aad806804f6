// Runs the built Medic with short waits. The arguments are the folder that holds medic.yaml, and the timing profile.
import { join } from 'node:path';

const load = (path) => import(new URL(`../../../dist/${path}`, import.meta.url));
const { loadMedicConfig } = await load('app/config/medic.js');
const { bringUpFleet } = await load('app/instance/bring-up-fleet.js');

const [folder, profile] = process.argv.slice(2);
const configFile = join(folder, 'medic.yaml');
const running = await bringUpFleet({
  home: join(folder, 'home'),
  configFile,
  subjects: (await loadMedicConfig(configFile)).subjects,
  reasoner: { kind: 'rules' },
  profile,
  temporal: null,
  ports: {},
  waits: { gateRetryMs: 500 },
  report: (event) => console.log(JSON.stringify(event)),
});
process.once('SIGTERM', () =>
  running.stop().finally(() => {
    console.log('stopped');
    process.exit();
  }),
);
console.log(`ready ${process.pid} ${running.address}`);

/**
 * Tests the lab's stores against a real PD: `PD_SERVER=/path/to/pd-server npm run test:real-pd`. Arguments are passed
 * to jest. Without PD_SERVER, it reports that nothing was run, which must not be counted as a pass.
 */
import { accessSync, constants } from 'node:fs';

const program = process.env.PD_SERVER ?? '';

if (program === '') {
  console.log(
    'NOT RUN: PD_SERVER is not set, so nothing was tested against a real PD.\n' +
      'Set it to the path of a pd-server binary (v8.5): PD_SERVER=/path/to/pd-server npm run test:real-pd',
  );
} else if (!isExecutable(program)) {
  console.error(`PD_SERVER is ${program}, which is not an executable file. Nothing was tested.`);
  process.exitCode = 2;
} else {
  console.log(`PD under test: ${program}`);
  process.argv.splice(2, 0, '--lane=lab', '--runInBand', 'lab/tests/real-pd/');
  await import('./test.mjs');
}

function isExecutable(path) {
  try {
    accessSync(path, constants.X_OK);
    return true;
  } catch {
    return false;
  }
}

/** Sets up this checkout and runs the simulation, in one process. */
import { setUp } from '../../scripts/setup/set-up.mjs';

setUp([])
  .then((isReady) => isReady && import('./start.mjs'))
  .catch((error) => {
    console.error(error);
    process.exitCode = 1;
  });

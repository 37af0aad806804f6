/**
 * Sets up this checkout and runs the tests, in one process. The last line is always `N passed, N failed, N skipped`,
 * even if no tests ran. Arguments are passed to jest, as in `npm test -- tests/src/policy`.
 */
import { setUp } from './setup/set-up.mjs';
import { countTests, formatCounts } from './test/counts.mjs';

setUp([])
  .then((isReady) => isReady && import('./test/run.mjs'))
  .catch((error) => {
    console.error(error);
    process.exitCode = 1;
  })
  .then((ran) => ran || console.log(formatCounts(countTests(undefined))));

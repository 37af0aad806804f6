import { createServer } from 'node:http';
import { parseArgs } from 'node:util';
import { startLoad } from './load.js';
import { createRawClient } from './raw-client.js';
import { createRouteReader } from './routes.js';
import { createTally } from './tally.js';

const PD_TIMEOUT_MS = 1_000;

/**
 * Load generator for TiKV's raw API. It writes and reads small keys named `medic-load-…` and reports per-store results
 * at `GET /`.
 *
 *     main.js --pd URL,URL --listen HOST:PORT [--rate 200]
 */
const { values } = parseArgs({
  options: { pd: { type: 'string' }, listen: { type: 'string' }, rate: { type: 'string', default: '200' } },
});
const perSecond = Number(values.rate);
if (!values.pd || !values.listen || !(perSecond >= 1 && perSecond <= 1_000)) {
  process.stderr.write('main.js --pd URL,URL --listen HOST:PORT [--rate 1 to 1000]\n');
  process.exit(2);
}
const { hostname, port } = new URL(`tcp://${values.listen}`);
const tally = createTally(Date.now);
startLoad({
  client: createRawClient(),
  readRoutes: createRouteReader(values.pd.split(','), PD_TIMEOUT_MS),
  tally,
  perSecond,
});
createServer((_, response) => {
  response.setHeader('content-type', 'application/json');
  response.end(JSON.stringify(tally.report()));
}).listen(Number(port), hostname);

/**
 * Sets up this checkout by installing packages, building, and providing the Temporal CLI. Steps that are already done
 * are skipped. With `--offline`, it never uses the network. It runs on plain Node with no dependencies.
 */
import { setUp } from './setup/set-up.mjs';

setUp(process.argv.slice(2));

/**
 * Sets up this checkout by installing packages, building, and providing the Temporal CLI. Steps that are already done
 * are skipped. With `--offline`, it never uses the network. With `--production`, it leaves out the development tools
 * and the type check. With `--reinstall`, it replaces the packages and the build. It runs on plain Node with no
 * dependencies.
 */
import { setUp } from './setup/set-up.mjs';

setUp(process.argv.slice(2));

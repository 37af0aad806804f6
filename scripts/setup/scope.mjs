import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

/**
 * How much a checkout installs:
 * - `demo`: the compiler, and the dependencies other than those of the integrations.
 * - `product`: the compiler and every dependency.
 * - `development`: also the tools for tests and checks.
 *
 * @typedef {'demo' | 'product' | 'development'} Scope
 */

/** Each includes the one before. */
export const SCOPES = ['demo', 'product', 'development'];

export const COMPILER = 'typescript-7';

/** Packages that Medic imports only for an integration that is configured, or for a command that is about one. */
export const INTEGRATION_PACKAGES =
  /^(@(anthropic-ai|aws-sdk|kubernetes|modelcontextprotocol|opentelemetry|slack)\/|@simplewebauthn\/server|google-auth-library)/;

/** The commands with which people explore the demo. Without configuration, none of them uses an integration. */
const DEMO_COMMANDS =
  /^(-.*|help|completion|demo|down|status|tickets?|show|approve|deny|retry|replay|lab (inject|heal|faults)|)( |$)/;
const INTEGRATION_VARIABLES = /^(ANTHROPIC_(API_KEY|AUTH_TOKEN)$|OTEL_EXPORTER_|MEDIC_(CONFIG|STORE))/;

/** Returns the scope that a Medic command line needs. */
export function chooseScope(args, { env = process.env, cwd = process.cwd() } = {}) {
  const isConfigured =
    args.some((arg) => /^--(config|store)(=|$)/.test(arg)) ||
    existsSync(join(cwd, 'medic.yaml')) ||
    Object.entries(env).some(([name, value]) => value && INTEGRATION_VARIABLES.test(name));
  return !isConfigured && DEMO_COMMANDS.test(args.join(' ')) ? 'demo' : 'product';
}

/** Returns the versions of the direct dependencies in a scope, by name. */
export function listDependencies(root, scope) {
  const { dependencies, devDependencies } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'));
  return Object.fromEntries([
    ...Object.entries(dependencies ?? {}).filter(([name]) => scope !== 'demo' || !INTEGRATION_PACKAGES.test(name)),
    ...Object.entries(devDependencies ?? {}).filter(([name]) => scope === 'development' || name === COMPILER),
  ]);
}

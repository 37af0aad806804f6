import { MedicError } from '../../../src/domain/errors.js';
import { toOneLine } from '../../../src/domain/text/plain-text.js';
import { explainMissingExitCode, runAndCollect } from '../../../src/host/collect.js';
import { createLocalHost } from '../../../src/host/local.js';
import type { KnownHost } from '../../../src/host/settings.js';
import type { HostDraft } from '../../../src/subject/onboarding.js';
import type { Env } from '../../../src/util/env.js';
import { quote } from '../../../src/util/quote.js';
import { readShellFile } from '../../../src/util/shell-file.js';
import { createHostTransport } from '../../config/hosts.js';
import { type HostSurvey, parseSurvey } from './survey.js';

export interface InspectedHost extends HostSurvey {
  /** The host as it was given. */
  readonly target: KnownHost;
  /** The host as medic.yaml will have it. */
  readonly entry: KnownHost;
  /** Runs a fixed, read-only command. Throws `MEDIC_INIT_HOST` if it fails. */
  read(command: string): Promise<string>;
}

const TIMEOUT_MS = 60_000;
const MAX_BYTES = 1024 * 1024;

export async function inspectHost(target: KnownHost, env: Env): Promise<InspectedHost> {
  const label = target.name;
  const connection = createHostTransport({ ...target, access: undefined, sudo: false }, { path: getPath(env), env });
  // A shared connection would stay open for each host of the inventory.
  const transport = connection?.unshared ?? connection;
  const read = async (command: string) => {
    if (!transport) throw new MedicError('MEDIC_INIT_HOST', `${label} has no transport`);
    const { outcome, output } = await runAndCollect(transport, { command, timeoutMs: TIMEOUT_MS, maxBytes: MAX_BYTES });
    if (outcome.exitCode === 0) return output;
    const why = explainMissingExitCode(outcome) ?? toOneLine(output.trim().split('\n').at(-1) ?? '', 300);
    throw new MedicError('MEDIC_INIT_HOST', `cannot inspect ${label}: ${why}`);
  };
  const survey = parseSurvey(await read(readShellFile('app/cli/init-host/survey.sh')));
  const address = target.transport === 'ssh' ? await resolveAlias(target.address, target.ssh?.config, env) : undefined;
  const isAlias = address && address !== target.address.toLowerCase();
  return { ...survey, target, entry: isAlias ? { ...target, ...describeHost(target, address) } : target, read };
}

/** Drafts a host's entry. If its nodes use another `address`, `ssh` still gets the one that worked. */
export function describeHost(host: KnownHost, address = host.address): HostDraft {
  const { name, transport, access, ssh } = host;
  const isMoved = transport === 'ssh' && address !== host.address;
  return { name, address, transport, access, ssh: isMoved ? { address: host.address, ...ssh } : ssh };
}

const getPath = (env: Env): string => env.PATH || '/usr/bin:/bin';

/** Only `ssh` knows an alias from its configuration, but Medic also connects to the services' ports. */
async function resolveAlias(name: string, config: string | undefined, env: Env): Promise<string | undefined> {
  const { output } = await runAndCollect(createLocalHost({ name: 'here', path: getPath(env) }), {
    command: `ssh -G${config ? ` -F ${quote(config)}` : ''} -- ${quote(name)}`,
    timeoutMs: TIMEOUT_MS,
    maxBytes: MAX_BYTES,
  });
  return /^hostname ([\w.:-]+)$/m.exec(output)?.[1];
}

import { buildShellScript } from '../../../../src/util/shell-file.js';
import { findLineSuffix, type HostAccess, type HostServices } from '../manager.js';
import { getUserFlag } from '../systemd.js';

/** Returns the `systemctl` arguments that sudo must allow so that Medic can start and resume these units. */
const getRepairArguments = (services: readonly string[]): readonly string[] =>
  services.flatMap((unit) => [`start ${unit}`, `kill --signal=CONT ${unit}`]);

export const buildSystemdAccessCommand = (host: HostServices): string =>
  buildShellScript('subjects/shared/processes/observe-access/systemd.sh', {
    units: host.services,
    is_user_unit: getUserFlag(host) !== '',
    asks_sudo: host.sudo,
  });

export function parseSystemdAccess({ services, sudo, access }: HostServices, output: string): HostAccess {
  const manager = findLineSuffix(output, 'manager ') ?? 'unknown';
  const seen = [`as ${findLineSuffix(output, 'user ') ?? 'an unknown user'}`, `service manager ${manager}`];
  if (services.length === 0) return { seen, advice: null };
  const states = services.map((unit) => {
    const state = findLineSuffix(output, `unit ${unit} ActiveState=`);
    const trigger = findLineSuffix(output, `trigger ${unit} `);
    return { unit, state: state === 'inactive' && trigger ? `idle until ${trigger} starts it` : state };
  });
  const silent = services.filter((unit) => !output.includes(`journal of ${unit}\n`));
  const readsJournal = silent.length === 0 || output.includes('journal yes\n');
  const journal = silent.length === 0 ? 'readable' : `has no lines of ${silent.join(' or ')}`;
  const missing = states.filter(({ state }) => state === null || state === 'inactive').map(({ unit }) => unit);
  const kept =
    sudo && !access ? getRepairArguments(services).find((repair) => !output.includes(`${repair}\n`)) : undefined;
  return {
    seen: [
      ...seen,
      ...states.map(({ unit, state }) => `${unit} ${state ?? 'unknown'}`),
      `journal ${readsJournal ? journal : 'not readable'}`,
    ],
    advice: getAccessAdvice({ manager, missing, readsJournal, kept }),
  };
}

interface AccessProblems {
  readonly manager: string;
  readonly missing: readonly string[];
  readonly readsJournal: boolean;
  readonly kept: string | undefined;
}

function getAccessAdvice({ manager, missing, readsJournal, kept }: AccessProblems): string | null {
  if (manager !== 'systemd') return 'Medic can only read units on hosts that run systemd';
  if (missing.length > 0) return `check that this host has an active systemd unit named ${missing.join(', ')}`;
  if (!readsJournal) return 'add the login user to the systemd-journal group, so that Medic can read the logs';
  return kept === undefined ? null : `allow the user to run \`systemctl ${kept}\` with passwordless sudo`;
}

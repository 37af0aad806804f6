import { findLineSuffix, type HostAccess, type HostServices } from '../manager.js';
import { getUserFlag } from '../systemd.js';

/** Returns the `systemctl` arguments that sudo must allow so that Medic can start and resume these units. */
const getRepairArguments = (services: readonly string[]): readonly string[] =>
  services.flatMap((unit) => [`start ${unit}`, `kill --signal=CONT ${unit}`]);

export function buildSystemdAccessCommand(host: HostServices): string {
  const { services, sudo } = host;
  const manager = getUserFlag(host);
  // systemd versions before 230 do not support `--value`.
  const states = services.map(
    (unit) => `echo "unit ${unit} $(systemctl${manager} show -p ActiveState -- ${unit} 2>/dev/null)"`,
  );
  const [first] = services;
  const journal = first ? [`journalctl${manager} -q -n 1 -u ${first} >/dev/null 2>&1 && echo 'journal yes'`] : [];
  const starts = getRepairArguments(services).map(
    (repair) => `sudo -n -l systemctl ${repair} >/dev/null 2>&1 && echo '${repair}'`,
  );
  const known = ['echo "user $(id -un)"', 'echo "manager $(cat /proc/1/comm)"', ...states, ...journal];
  return [...known, ...(sudo ? starts : []), 'true'].join('; ');
}

export function parseSystemdAccess({ services, sudo }: HostServices, output: string): HostAccess {
  const manager = findLineSuffix(output, 'manager ') ?? 'unknown';
  const seen = [`as ${findLineSuffix(output, 'user ') ?? 'an unknown user'}`, `service manager ${manager}`];
  if (services.length === 0) return { seen, advice: null };
  const states = services.map((unit) => ({ unit, state: findLineSuffix(output, `unit ${unit} ActiveState=`) }));
  const readsJournal = output.includes('journal yes\n');
  const missing = states.filter(({ state }) => state === null || state === 'inactive').map(({ unit }) => unit);
  const kept = sudo ? getRepairArguments(services).find((repair) => !output.includes(`${repair}\n`)) : undefined;
  return {
    seen: [
      ...seen,
      ...states.map(({ unit, state }) => `${unit} ${state ?? 'unknown'}`),
      `journal ${readsJournal ? 'readable' : 'not readable'}`,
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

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
  // journalctl succeeds for a user who may read only their own journal, so look for a line. systemd's own lines tell a
  // unit that has logged nothing from one whose lines are hidden.
  const findLine = (filter: string, mark: string) =>
    `journalctl${manager} -q -n 1 ${filter} 2>/dev/null | grep -qv '^-- ' && echo '${mark}'`;
  const journal = [
    ...services.map((unit) => findLine(`-u ${unit}`, `journal of ${unit}`)),
    findLine(manager ? '_COMM=systemd' : '_PID=1', 'journal yes'),
  ];
  const starts = getRepairArguments(services).map((repair) => `sudo_allows systemctl ${repair} && echo '${repair}'`);
  const known = ['echo "user $(id -un)"', 'echo "manager $(cat /proc/1/comm)"', ...states, ...journal];
  return [...known, ...(sudo ? starts : []), 'true'].join('; ');
}

export function parseSystemdAccess({ services, sudo, access }: HostServices, output: string): HostAccess {
  const manager = findLineSuffix(output, 'manager ') ?? 'unknown';
  const seen = [`as ${findLineSuffix(output, 'user ') ?? 'an unknown user'}`, `service manager ${manager}`];
  if (services.length === 0) return { seen, advice: null };
  const states = services.map((unit) => ({ unit, state: findLineSuffix(output, `unit ${unit} ActiveState=`) }));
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

import type { Target } from '../../../src/domain/ids.js';
import { known } from '../../../src/domain/monitor/reading.js';
import { sortBySeverity, type Violation } from '../../../src/domain/monitor/violation.js';
import type { Contribution } from '../../../src/subject/contribution.js';
import { contributeProcesses } from '../processes/contribution.js';
import { createHostManager } from '../processes/host-manager.js';
import type { Service } from '../processes/manager.js';
import type { ProcessRole } from '../processes/role.js';
import { checkStatus } from '../processes/status.js';
import { unknown } from '../verdicts/verdict.js';
import { findUnit, type ImplicitState, listUnits, type Unit } from './state.js';
import { UNIT_NAME } from './survey.js';

export const UNIT_DOWN = 'unit-down';
const MAX_SUSPECTS = 2;

export const toServices = ({ host }: ImplicitState, units: readonly Pick<Unit, 'name'>[]): Service[] =>
  units.flatMap(({ name: node }) =>
    host
      ? {
          node,
          host: host.name,
          name: node.replace(/\.service$/, ''),
          sudo: host.sudo,
          ...(host.systemd === 'user' && { systemd: host.systemd }),
        }
      : [],
  );

export const createManager = (list: () => readonly Service[]) =>
  createHostManager(list, [], { detectsFailedStarts: true, areUndeclared: true });

/** Lists the units in the labels that the node exporter and the systemd exporter set. */
export const listLabelledUnits = (violations: readonly Violation[]): Target[] =>
  violations.flatMap(({ alert }) =>
    [alert?.labels.name ?? '', alert?.labels.unit ?? ''].filter((name) => UNIT_NAME.test(name)),
  );

const simplify = (name: string): string => name.toLowerCase().replace(/(-server)?(@.*|\.service)$|[^a-z0-9]/g, '');

/** Lists the units that the alerts name. A unit that merely failed on the same host is not blamed for them. */
export function listNamedUnits(state: ImplicitState, violations: readonly Violation[]): Unit[] {
  const labelled = listLabelledUnits(violations);
  const words = violations.flatMap(({ alert }) => {
    const { alertname = '', job = '', service = '', app = '' } = alert?.labels ?? {};
    const parts = alertname.split(/(?=[A-Z])|[_ -]/);
    // The exporter of a metric is a suspect only if the alert is about the exporter's own `up`.
    const exporters = /\bup\b/.test(alert?.expression ?? '') ? [`${job}exporter`, `${job}dexporter`, job] : [];
    const scraped = exporters.flatMap((name) => [name, `prometheus${name}`]);
    const starts = parts.map((_, at) => parts.slice(0, at + 1).join(''));
    return [...starts, ...scraped, job.replace(/exporter$/, ''), service, app].map(simplify);
  });
  const isNamed = (name: string) => (labelled.length > 0 ? labelled.includes(name) : words.includes(simplify(name)));
  return listUnits(state)
    .filter(({ name, aliases }) => [name, ...aliases].some(isNamed))
    .slice(0, MAX_SUSPECTS);
}

const adviseStart = ({ host }: ImplicitState, unit: Target): string =>
  `run \`${host?.systemd === 'user' ? 'systemctl --user' : 'sudo systemctl'} start ${unit}\` on ${host?.name}`;

const risk = (_: ImplicitState, unit: Target): string =>
  `${unit} is not a declared service, so Medic does not know whether another host has taken over its role`;

export const UNIT_ROLE: ProcessRole<ImplicitState> = {
  find(state, name) {
    const unit = findUnit(state, name);
    return unit ? { process: known(unit.process, { at: state.at, source: 'systemd' }), contact: 'unknown' } : null;
  },
  checkServing(state, name) {
    const found = UNIT_ROLE.find(state, name);
    return found ? checkStatus(name, found.process) : unknown(`the state of ${name} is not known`);
  },
  getManager: (state) => createManager(() => toServices(state, listUnits(state))),
  explains: [UNIT_DOWN],
  start: { action: 'start-node', effect: 'runs again', risk, timeoutMs: 100_000 },
  resume: { action: 'resume-process', risk },
  mustStayDown: (state, name) =>
    findUnit(state, name)?.isJob
      ? {
          reason: `${name} is a job`,
          advice: `See in \`journalctl -u ${name}\` what the job left half done. If it is safe to repeat, ${adviseStart(state, name)}.`,
        }
      : null,
  frozen: { explains: [] },
  cutOff: { explains: [] },
};

/** Alerts share a ticket because they share a host, so a unit that one of them names need not explain the others. */
function noteUnexplained(state: ImplicitState, violations: readonly Violation[], unit: Target): string {
  const others = violations.filter((one) => !listNamedUnits(state, [one]).some(({ name }) => name === unit));
  const name = sortBySeverity(others)[0]?.alert?.labels.alertname;
  return name && others.length < violations.length ? `; it is not known whether that explains ${name}` : '';
}

export const contributeUnits = (): Contribution<ImplicitState> => ({
  ...contributeProcesses(UNIT_ROLE),
  refuseAction: (_, { isShared }) => (isShared ? 'a declared service runs on this host: use `control-unit`' : null),
  refineCandidate(found, { state, violations }) {
    const candidate = { ...found, claim: found.claim + noteUnexplained(state, violations, found.cause.target) };
    const { cause, outcome, repair } = candidate;
    // The team's alert says that this stop is not expected.
    if (outcome?.expectation === 'planned-stop') {
      const advice = `Find out who stopped it. If it should be up, ${adviseStart(state, cause.target)}.`;
      return { ...candidate, outcome: undefined, advice };
    }
    if (!repair || !state.isShared || !state.host || !findUnit(state, cause.target)) return candidate;
    const change = { kind: 'control-unit', operation: 'start', unit: cause.target } as const;
    return {
      ...candidate,
      repair: { ...repair, steps: [{ kind: 'change', describe: repair.title, target: state.host.name, change }] },
    };
  },
});

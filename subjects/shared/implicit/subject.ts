import { CLUSTER, type Target } from '../../../src/domain/ids.js';
import { gap } from '../../../src/domain/monitor/reading.js';
import { createEqualityFact } from '../../../src/policy/approval-facts.js';
import type { Contribution } from '../../../src/subject/contribution.js';
import { defineService, type ServiceDefinition } from '../../../src/subject/definition.js';
import type { Symptom } from '../../../src/subject/failure-mode.js';
import type { NodeDescription } from '../../../src/subject/members.js';
import { condenseHostState } from '../host-diagnostics/condense.js';
import { buildHostStateQuery } from '../host-diagnostics/state.js';
import { describeProcessResponse } from '../processes/describe-response.js';
import { describeRunner } from '../processes/describe-runner.js';
import { describeDisk, diskFull, findAlertedDisk, listDiskQueries } from './disk-full.js';
import { listFindings, listLeads, restateAlert } from './leads.js';
import {
  findUnit,
  getSurvey,
  type ImplicitState,
  isDown,
  listMissingSources,
  listNodeUnits,
  listUnits,
} from './state.js';
import {
  contributeUnits,
  createManager,
  listLabelledUnits,
  listNamedUnits,
  toServices,
  UNIT_DOWN,
  UNIT_ROLE,
} from './units.js';

const PROMPT = `This ticket is about the team's own alert, whose labels name no declared service. Medic has no checks here, so their silence says nothing about health.
- If the cause is in a neighbour, such as the one that serves the alert's URL, propose steps with that \`service\`.
- A database can be queried only through a neighbour that declares it. Otherwise read a program's state from its exporter's metrics, such as {instance="ADDRESS",__name__=~".*WORD.*"}, and from its log and configuration files.
- A host's nodes are the host itself and the units in the summary. A failed unit or a changed file need not be related to the alert.
- Name the cause behind the symptom: what fills a disk and why, or why a unit exited. If no step can fix it, give the exact commands, and say what you could not check.`;

/** Defines what a ticket is about if its alert belongs to no service. It has no checks, because nothing monitors it. */
export function defineImplicitSubject(getState: () => ImplicitState): ServiceDefinition<ImplicitState> {
  const { name, host } = getState();
  const manager = createManager(() => toServices(getState(), listNodeUnits(getState())));
  const hostParts: Contribution<ImplicitState> = {
    name: 'host',
    modes: [diskFull],
    commandClassifiers: manager.rows,
    exampleHostCommands: () => ['systemctl status UNIT', 'journalctl -q -n 50 --no-pager -u UNIT'],
    condenseResponse: condenseHostState,
    describeResponse: (call, body) => (call.kind === 'shell' ? describeProcessResponse(manager, call, body) : null),
  };
  return defineService<ImplicitState>(name, [MEMBERS, ALERTS, ...(host ? [hostParts, contributeUnits()] : [])]);
}

const ALERT: Symptom<ImplicitState> = {
  name: 'alert',
  matches: (violations) => listLabelledUnits(violations)[0] ?? violations[0]?.target ?? CLUSTER,
  canLeadTo: [UNIT_DOWN],
  leadsTo: ({ state, violations }) =>
    listNamedUnits(state, violations)
      .slice(0, 1)
      .map(({ name }) => ({ symptom: UNIT_DOWN, target: name })),
  alternatives: (inquiry) => [restateAlert(inquiry)],
};

const ALERTS: Contribution<ImplicitState> = {
  name: 'alerts',
  rulesVersion: 'implicit-4',
  promptContext: PROMPT,
  symptoms: [ALERT],
  summary: summarize,
  missingSources: listMissingSources,
  initialQueries: ({ state, violations }) => [
    ...listDiskQueries(state, findAlertedDisk(state, violations)),
    ...listLeads(state, violations).map(({ call }) => call),
    ...(state.host && getSurvey(state) ? [buildHostStateQuery({ host: state.host.name, sudo: state.host.sudo })] : []),
  ],
};

const MEMBERS: Contribution<ImplicitState> = {
  name: 'members',
  describeNodes,
  getParameters,
  nodes: (state) =>
    describeNodes(state).map(({ name, host }) => ({
      name,
      role: name === host ? 'host' : 'unit',
      parameters: getParameters(state, name),
    })),
  processStatus: (state, name) =>
    UNIT_ROLE.find(state, name)?.process ?? gap(`${name} is not a known unit`, { at: state.at, source: 'systemd' }),
  identity(state, target) {
    const process = findUnit(state, target)?.process;
    return [
      createEqualityFact('target', `${target} (${state.host?.address ?? state.name})`),
      ...(process ? [createEqualityFact('process', `${process.state}, started ${process.startedAt}`)] : []),
    ];
  },
  // The units of a host do not stand in for each other, so they form no group.
  quorum: (state) => ({
    observedAt: state.at,
    groups: [],
    members: describeNodes(state).map(({ name, host, isUp }) => ({
      id: name,
      host,
      alive: isUp ? 'yes' : 'no',
      impaired: null,
      votes: false,
      ...(!isUp && { isDown: true }),
    })),
    gap: state.survey?.known === false ? state.survey.reason : null,
  }),
};

/** Each node has a role of its own, so that none is compared with another. */
function describeNodes(state: ImplicitState): NodeDescription[] {
  if (!state.host || !getSurvey(state)) return [];
  const { name: host, sudo } = state.host;
  return [
    { name: host, role: 'host', host, sudo, runner: { kind: 'unknown' }, isUp: true, addresses: [] },
    ...toServices(state, listNodeUnits(state)).map((service) => ({
      name: service.node,
      role: service.node,
      ...describeRunner(service),
      isUp: findUnit(state, service.node)?.process.state === 'running',
      addresses: [],
    })),
  ];
}

function getParameters(state: ImplicitState, target: Target): Record<string, string> {
  const unit = toServices(state, listNodeUnits(state)).find(({ node }) => node === target)?.name;
  return state.host ? { host: state.host.name, hostname: state.host.address, ...(unit && { unit }) } : {};
}

function summarize(state: ImplicitState): string[] {
  const survey = getSurvey(state);
  const missing = listMissingSources(state).map(({ name, reason }) => `not checked: ${name} (${reason})`);
  if (!survey) return ["the alert's labels name no declared service", ...missing];
  const down = listUnits(state).filter(isDown).length;
  return [
    `${state.host?.name} (${state.host?.address}) answers${survey.units ? `; ${down} of its ${survey.units.length} units are down` : ''}`,
    ...listFindings(state),
    `nodes: ${describeNodes(state)
      .map(({ name }) => name)
      .join(', ')}`,
    `fullest disks: ${survey.disks.slice(0, 4).map(describeDisk).join(', ') || 'unknown'}`,
    ...missing,
  ];
}

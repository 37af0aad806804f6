import { readStartedUnits, readUnitAndDependents, type UnitFacts } from '../src/changes/dependent-units.js';
import type { UnitUse } from '../src/policy/unit-commands.js';
import {
  type Contact,
  HOST_WIDE_UNIT,
  type HostSurvey,
  hasUnknownUnit,
  listNeighbours,
  listResidents,
  listServicesOn,
  type Resident,
  readInTime,
  runsIn,
} from './residents.js';

const listNames = (units: readonly UnitFacts[]): string[] => units.flatMap(({ names }) => names);

/**
 * Finds the neighbours that an operation on a unit or container reaches. A service's own unit reaches those that the
 * host shows it to. Any other unit also reaches those that the host cannot rule out.
 *
 * @param isDeclaredOwn - True if the unit is already known to belong to the step's service.
 */
export async function traceUnit(survey: HostSurvey, use: UnitUse, isDeclaredOwn: boolean): Promise<Contact[]> {
  const { host, manager, name, operation } = use;
  if (listServicesOn(survey, host).every(({ subject }) => subject.name === survey.own.subject.name)) return [];
  const isSystemd = manager.startsWith('systemd');
  const stops = operation === 'stop' || operation === 'restart';
  const starts = operation === 'start' || operation === 'restart';
  const shell = isSystemd ? survey.own.hosts.get(host) : undefined;
  const [neighbours, dependents, start, ownNodes] = await Promise.all([
    listNeighbours(survey, host),
    operation === 'start' ? [] : readInTime(survey, shell && readUnitAndDependents(shell, use, survey.signal)),
    starts ? readInTime(survey, shell && readStartedUnits(shell, use, survey.signal)) : undefined,
    isDeclaredOwn ? [] : listResidents(survey, host, [survey.own]),
  ]);
  const { pulledIn = [], woken = [], displaced = [] } = start ?? {};
  const aliases = [name, ...((dependents?.[0] ?? pulledIn[0])?.names ?? [])];
  const stopped = [...(stops ? [...aliases, ...listNames(dependents ?? [])] : []), ...listNames(displaced)];
  const changed = [...aliases, ...listNames(woken)];
  const wakesOthers = changed.some((one) => one.endsWith('.service') && !aliases.includes(one));
  const related = listNames([...pulledIn, ...(dependents ?? [])]);

  const isIn = ({ node }: Resident, names: readonly string[]) => node !== undefined && runsIn(node, manager, names);
  const isOwn = isDeclaredOwn || ownNodes.some((one) => isIn(one, aliases));
  const hasOwner = neighbours.some((one) => isIn(one, aliases));
  // A container can also be named by its ID.
  const isUnclear = isSystemd ? !dependents || aliases.some((one) => HOST_WIDE_UNIT.test(one)) : !hasOwner;
  const mayReach = (one: Resident) => isSystemd && !hasOwner && ((starts && !start?.isComplete) || isWrapped(one));
  return neighbours.flatMap((one): Contact | [] => {
    if (isIn(one, stopped)) return { ...one, effect: 'stops', isInUnit: true };
    if (isIn(one, changed)) return { ...one, effect: 'touches', isInUnit: true };
    if (isOwn) return wakesOthers && !one.node ? { ...one, effect: 'touches' } : [];
    if (isUnclear || hasUnknownUnit(one)) return { ...one, effect: stops ? 'may-stop' : 'touches' };
    return isIn(one, related) || mayReach(one) ? { ...one, effect: 'touches' } : [];
  });
}

/** systemd's dependencies do not show which unit runs a container or a user's units. */
const isWrapped = ({ node }: Resident): boolean =>
  node?.runner.kind === 'container' || (node?.runner.kind === 'systemd' && node.runner.isUserUnit);

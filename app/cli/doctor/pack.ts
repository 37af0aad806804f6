import { findRecordedCheck } from '../../../src/checks/health-checks.js';
import { type Finding, fix, ok } from '../../../src/domain/finding.js';
import { resolvePack } from '../../config/packs.js';
import type { FleetSubject } from '../../config/subject.js';

/** Names the service's pack, and says how to set it up unless its checks were seen to work. */
export function packFindings(subject: FleetSubject, readsService = false): Finding[] {
  const pack = resolvePack(subject);
  if (!pack) return [];
  const check = `${subject.name} pack`;
  const how = subject.use ? 'in use' : 'its checks are added because of the unit, unless you set `use: none`';
  if (readsService || subject.kubernetes) return [ok(check, how)];
  const user = subject.hosts.find(({ ssh }) => ssh?.user)?.ssh?.user ?? 'medic';
  const script = pack.access.setup.join('\n').replaceAll('{{user}}', user);
  return [{ ...ok(check, `${how}. \`medic access\` prints the script that sets it up`), ...(script && { script }) }];
}

/** Reports the checks that test the pack's setup, such as its paths, unless they pass on every node. */
export function packSetupFindings(subject: FleetSubject, state: unknown): Finding[] {
  return (resolvePack(subject)?.access.checks ?? []).flatMap((id): Finding[] => {
    const { failing = [], pending = [], uncovered } = findRecordedCheck(state, id) ?? {};
    const check = `${subject.name} ${id}`;
    const [first, ...others] = [...failing, ...pending];
    if (!first)
      return uncovered
        ? [{ check, state: 'absent', seen: `not tested: ${uncovered.reason ?? 'there is no data'}` }]
        : [];
    const also = others.length > 0 && `It also fails on ${others.map(({ target }) => target).join(', ')}`;
    const seen = [first.message, also, first.advice].filter(Boolean).join('. ');
    // An entry that did not ask for the pack does not have to set it up.
    return [subject.use ? fix(check, seen) : { check, state: 'absent', seen }];
  });
}

import { expect, it } from '@jest/globals';
import fc from 'fast-check';
import { parseSubject } from '../../../../app/config/subject.js';
import { assignOwners, buildRoster } from '../../../../app/worker/owners/assignment.js';

const service = (name: string, ...addresses: string[]) =>
  parseSubject({
    name,
    type: 'service',
    environment: 'production',
    unit: name,
    hosts: addresses.map((address) => ({ name: `h${address.at(-1)}`, address, transport: 'ssh' })),
  });

const toMembers = (names: string[], roster: string[][]) => names.map((name) => ({ name, heartbeat: name, roster }));

it('groups the services that share a host, directly or through another', () => {
  const subjects = [
    service('db', '10.0.0.2'),
    service('alone', '10.0.0.3'),
    service('cache', '10.0.0.1'),
    service('web', '10.0.0.1', '10.0.0.2'),
  ];

  expect(buildRoster({ subjects, hosts: [] }, ['lab'])).toEqual([
    ['alone'],
    ['cache', 'db', 'web'],
    ['alerts.k8s'],
    ['alerts.other'],
    ['lab'],
  ]);
});

it('gives a group one owner in any order of workers, and moves only the services of a worker that leaves', () => {
  const roster = Array.from({ length: 30 }, (_, at) => [`a${at}`, `b${at}`]);
  const workers = fc.uniqueArray(fc.stringMatching(/^[a-f0-9]{12}$/), { minLength: 2, maxLength: 5 });
  fc.assert(
    fc.property(workers, (names) => {
      const before = assignOwners(toMembers(names, roster));
      const after = assignOwners(toMembers(names.slice(1), roster));

      expect(assignOwners(toMembers(names.toReversed(), roster))).toEqual(before);
      for (const [a, b] of roster) expect(before.get(a)).toBe(before.get(b));
      for (const [name, owner] of before) expect(after.get(name) === owner).toBe(owner !== names[0]);
    }),
    { seed: 1, numRuns: 30 },
  );
});

it('gives a service only to a worker that has it', () => {
  const owners = assignOwners([...toMembers(['1', '2', '3'], [['old']]), ...toMembers(['4'], [['old'], ['new']])]);

  expect(owners.get('new')).toBe('4');
});

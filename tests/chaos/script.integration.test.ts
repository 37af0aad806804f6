import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, expect, it } from '@jest/globals';
import { openChaosJournal } from '../../chaos/journal.js';
import { checkPresence, healInjection, injectFault } from '../../chaos/run.js';
import { readTikvFaults } from '../../chaos/tikv/faults.js';
import { createListenerLabs } from '../support/listener-nodes.js';

const labs = createListenerLabs();
afterEach(() => labs.close());

const TEXT = `decoys:
  note: { inject: touch note, present: test -e note }
faults:
  - name: limit_lowered
    role: tikv
    expect: repair
    cause: limit-changed
    runsOn: lab
    decoys: [note]
    remember: { was: cat limit }
    inject: echo "1 on $NODE" > limit
    present: '{ cat limit || unknown "no limit"; } | grep -vxF "$was"'
    heal: echo "$was" > limit
`;

function read(text: string) {
  const file = join(labs.createFolder(), 'faults.yaml');
  writeFileSync(file, text);
  return readTikvFaults([file]).faults[0];
}

async function inject(text: string) {
  const { lab } = await labs.up({ dir: labs.createFolder(), pds: 1, stores: 3 });
  const limit = join(lab.dir, 'limit');
  writeFileSync(limit, "it's $(100)\n");
  const [fault, journal] = [read(text), openChaosJournal(labs.createFolder())];
  const injected = await injectFault({ fault, labDir: lab.dir, target: { pick: 'named', name: 'tikv-1' }, journal });
  return { lab, limit, fault, journal, ...injected };
}

it('injects a fault from a file, follows its decoy, and restores the remembered value once', async () => {
  const { lab, limit, fault, journal, injection, confirmation } = await inject(TEXT);
  expect(confirmation).toEqual({ confirmed: true, seen: '1 on tikv-1' });
  expect(await checkPresence(injection, fault)).toBe('present');
  expect(await fault.listRevertedDecoys(lab, injection)).toEqual([]);
  rmSync(join(lab.dir, 'note'));
  expect(await fault.listRevertedDecoys(lab, injection)).toEqual(['note']);
  const stored = { injection: journal.get(injection.id).injection, journal, fault };
  expect((await healInjection(stored)).outcome).toBe('healed');
  expect(readFileSync(limit, 'utf8')).toBe("it's $(100)\n");
  expect((await healInjection(stored)).outcome).toBe('nothing-to-do');
  rmSync(limit);
  expect(await checkPresence(injection, fault)).toBe('unknown');
});

it('heals released records, with their own scripts or with only a remembered value', async () => {
  const { lab, limit, fault, journal, injection } = await inject(TEXT);
  const detail = { node: 'tikv-1', pair: ['tikv-0', 'tikv-1'], harm: '', look: 'ls note; true', undo: 'rm -f note' };
  expect((await healInjection({ injection: { ...injection, detail }, journal, fault })).outcome).toBe('healed');
  expect(existsSync(join(lab.dir, 'note'))).toBe(false);
  await healInjection({ injection: { ...injection, detail: { was: '7' } }, journal, fault });
  expect(readFileSync(limit, 'utf8')).toBe('7\n');
});

it.each([
  ['    inject: echo "1 on $NODE" > limit\n', '', 'MEDIC_CONFIG_INVALID'],
  ['    cause: limit-changed\n', '', 'MEDIC_CONFIG_INVALID'],
  ['cause: limit-changed', 'cause: ["("]', 'MEDIC_CONFIG_INVALID'],
  ['decoys: [note]', 'decoys: [other]', 'MEDIC_CONFIG_INVALID'],
  ['role: tikv', 'role: redis', 'MEDIC_CONFIG_INVALID'],
  ['heal:', 'heel:', 'MEDIC_CONFIG_UNKNOWN_KEY'],
])('refuses a file in which %j became %j', (from, to, code) => {
  expect(() => read(TEXT.replace(from, to))).toThrow(expect.objectContaining({ code }));
});

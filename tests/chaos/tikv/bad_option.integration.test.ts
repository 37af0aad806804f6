import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, describe, expect, it } from '@jest/globals';
import { openChaosJournal } from '../../../chaos/journal.js';
import { checkPresence, healInjection, injectFault } from '../../../chaos/run.js';
import { createListenerLabs } from '../../support/listener-nodes.js';
import { until } from '../../support/until.js';

describe('bad_option', () => {
  const labs = createListenerLabs();
  afterEach(() => labs.close());

  const loop = async () => {
    const { lab } = await labs.up({ dir: labs.createFolder(), pds: 1, stores: 3 });
    const list = lab.topology().stores.map(({ address }) => ({ store: { address }, status: { leader_count: 1 } }));
    writeFileSync(join(lab.dir, 'data', 'pd-0', 'stores.json'), JSON.stringify({ stores: list }));
    lab.configure('tikv-1', ['--kept=1']);
    await until('tikv-1 runs its script', async () =>
      (await lab.logs('tikv-1')).join().includes('starts as') ? true : undefined,
    );
    const journal = openChaosJournal(labs.createFolder());
    const target = { pick: 'named', name: 'tikv-1' } as const;
    const { injection } = await injectFault({ fault: 'bad_option', labDir: lab.dir, target, journal });
    return { lab, journal, injection };
  };

  it('makes the process exit at every start, with the reason in its log', async () => {
    const { lab, injection } = await loop();
    expect(await lab.inspect('tikv-1')).toMatchObject({
      state: 'exited',
      exitCode: 1,
      signal: null,
      starts: 2,
      stoppedByRequest: false,
    });
    expect((await lab.logs('tikv-1')).join()).toContain("Unknown option '--block-cache-sise=1GiB'");
    expect(await checkPresence(injection)).toBe('present');
  });

  it('is healed by removing the option and starting the node, leaving other options alone', async () => {
    const { lab, journal, injection } = await loop();
    expect((await healInjection({ injection, journal })).outcome).toBe('healed');
    await until('the fault is gone', async () => ((await checkPresence(injection)) === 'gone' ? true : undefined));
    expect(lab.options('tikv-1')).toEqual(['--kept=1']);
    expect((await lab.inspect('tikv-1')).argv.at(-1)).toBe('--kept=1');
    expect((await healInjection({ injection, journal })).outcome).toBe('nothing-to-do');
  });
});

import { join } from 'node:path';
import { execa } from 'execa';
import { getLabTag } from '../../lab/machines/network.js';
import { runSystemCommand } from '../../lab/machines/system.js';
import { packageRoot } from '../../src/util/package-root.js';
import { type Checkouts, type Figures, pairFigures } from './figures.js';
import { flattenResults, type Programs, roundToHundredths, runTrials, type Trial } from './trials.js';

const FAULT = 'bad_option';

const LINK_TRIALS: readonly Trial[] = [
  { name: 'usual', fault: FAULT, store: 'tikv-0' },
  { name: 'delayed', fault: FAULT, store: 'tikv-1', impair: (dir) => slowLinks(dir, { roundTripMs: 350 }) },
  { name: 'narrow', fault: FAULT, store: 'tikv-2', impair: (dir) => slowLinks(dir, { bitsPerSecond: 100_000 }) },
];

/** Times the rules' repair of one fault over a good link, a delayed one and a narrow one between Medic and every host. */
export async function measureLink(checkouts: Checkouts, programs: Programs): Promise<Figures> {
  const measure = async (checkout: string) => {
    const results = await runTrials({ checkout, programs }, LINK_TRIALS);
    const usual = results[0]?.figures.faultToResolvedSeconds ?? Number.NaN;
    return flattenResults(results, ({ figures }) => ({ timesUsual: figures.faultToResolvedSeconds / usual }));
  };
  return pairFigures(
    { baseline: await measure(checkouts.baseline), current: await measure(checkouts.current) },
    roundToHundredths,
  );
}

/** Acts on this machine's end of the lab's bridge. The hosts reach each other as before, and nothing on them changes. */
async function slowLinks(labDir: string, { roundTripMs = 0, bitsPerSecond = 1e10 }) {
  const tag = getLabTag(labDir);
  const queue = String(Number.parseInt(tag.slice(0, 4), 16));
  const script = join(packageRoot(), 'bench/compare/slow-link.pl');
  const shaper = execa('perl', [script, queue, String(roundTripMs / 2), String(bitsPerSecond)], { reject: false });
  const changeRules = async (operation: '-I' | '-D') => {
    const rest = [`medic-${tag}`, '-j', 'NFQUEUE', '--queue-num', queue];
    await runSystemCommand('iptables', ['--wait', operation, 'INPUT', '-i', ...rest]);
    await runSystemCommand('iptables', ['--wait', operation, 'OUTPUT', '-o', ...rest]);
  };
  await changeRules('-I');
  return async () => {
    await changeRules('-D');
    shaper.stdin.end();
    const { failed, stderr } = await shaper;
    if (failed) throw new Error(`${script} failed: ${stderr}`);
  };
}

import { mkdirSync, writeFileSync } from 'node:fs';
import { availableParallelism, loadavg } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { getMeasuredCommit } from '../../app/eval/commit.js';
import { LAB_DESCRIPTION, recordScene } from './sequences/play.js';
import type { Recording } from './sequences/rows.js';
import { SCENES } from './sequences/scenes.js';

/*
 * Records the simulator's behaviour around a fault, row by row, in the same format as the real cluster recordings.
 *
 *     node dist/bench/lab/sequences.js [--scene node_kill]... [--out FOLDER] [--note TEXT]
 *
 * A scene reproduces one of the real recordings on a fresh lab. All scenes run if `--scene` is omitted.
 */

async function main(): Promise<void> {
  const { values } = parseArgs({
    options: {
      scene: { type: 'string', multiple: true },
      out: { type: 'string', default: 'tests/fixtures/lab-fault-rows' },
      note: { type: 'string' },
    },
  });
  const scenes = SCENES.filter(({ scene }) => values.scene?.includes(scene) ?? true);
  mkdirSync(values.out, { recursive: true });
  for (const scenario of scenes) {
    const loadBefore = loadavg()[0];
    const recording = await recordScene(scenario);
    const file = join(values.out, `${scenario.scene}.json`);
    writeFileSync(
      file,
      serialiseRecording({ ...recording, conditions: describeConditions({ loadBefore, note: values.note }) }),
    );
    process.stdout.write(`${file}: ${recording.rows.length} rows\n`);
  }
}

const describeConditions = ({
  loadBefore,
  note,
}: {
  readonly loadBefore: number | undefined;
  readonly note?: string;
}) => ({
  at: new Date().toISOString(),
  commit: getMeasuredCommit(),
  profile: 'fast',
  lab: LAB_DESCRIPTION,
  machine: { cores: availableParallelism(), node: process.version, platform: process.platform, loadBefore },
  note,
});

/** Serialises a recording with one row per line, like the real cluster recordings. */
function serialiseRecording({ rows, ...rest }: Recording & { readonly conditions: object }): string {
  const head = Object.entries(rest).map(([name, value]) => ` ${JSON.stringify(name)}: ${JSON.stringify(value)},`);
  return ['{', ...head, ' "rows": [', rows.map((row) => `  ${JSON.stringify(row)}`).join(',\n'), ' ]', '}', ''].join(
    '\n',
  );
}

await main();

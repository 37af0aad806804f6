import { execa } from 'execa';
import { createWorkDir, type JsonOutput, runJson } from './cli.js';
import { fixturePath } from './fixtures.js';

/** The mock current time for these tests: a few minutes after a Medic release wrote the home directory fixture. */
const RECORDED_AT = '2026-12-25T22:10:00Z';

/** Commands that do not change the home directory, so they can run in any order. */
const READING_COMMANDS = [
  'tickets --all',
  'show tikv/1',
  'watch tikv/1',
  'timeline tikv/1',
  'replay tikv/1',
  'budget',
  'trust',
  'whatif tikv/1 --at 1 --reasoner rules --approve',
  'backtest --policy policy.yaml',
  'prompts diff tikv/1',
  'knowledge search store',
  'knowledge check',
  'knowledge publish 2026-12-25-tikv-1 --to markdown --file published.md',
  'chaos list',
  'eval status',
  'eval compare one one',
  'agent list',
  'agent run ci-health --input builds',
  'route --explain webhook.json',
  'policy explain uptime',
  'policy test cases.jsonl',
  'playbook list',
  'playbook show restart-dead-store',
  'doctor --offline',
];

/** Commands that run last and in this order, because they change what other commands read. */
const WRITING_COMMANDS = [
  'identity create --name ben',
  'identity show',
  'knowledge add runbook.md',
  'knowledge forget 2026-12-25-tikv-1 --reason obsolete',
];

/** Unpacks the files saved from the released version, such as its home directory, into a new temporary folder. */
export async function unpackStoredHome(): Promise<string> {
  const workDir = createWorkDir();
  await execa('tar', ['-xzf', fixturePath('stored-home.tar.gz'), '--no-same-owner', '-C', workDir]);
  return workDir;
}

export const STORED_HOME_ENV = {
  NODE_OPTIONS: `--import ${new URL('shift-clock.mjs', import.meta.url)}`,
  COMPATIBILITY_NOW: RECORDED_AT,
};

/** Runs the CLI commands that work while Medic is stopped, and returns the `--json` output of each. */
export async function runOfflineCommands(workDir: string): Promise<Record<string, JsonOutput>> {
  const outputs: Record<string, JsonOutput> = {};
  const runEach = async (commands: Iterable<string>) => {
    for (const command of commands) outputs[command] = await runJson(workDir, command, STORED_HOME_ENV);
  };
  const queue = READING_COMMANDS.values();
  await Promise.all([runEach(queue), runEach(queue)]);
  await runEach(WRITING_COMMANDS);
  return outputs;
}

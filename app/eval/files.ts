import { existsSync, mkdirSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { agentName } from '../../src/config/agent.js';
import { MedicError } from '../../src/domain/errors.js';
import { type Arm, type Campaign, planTrials, type Trial } from './scoring/campaign.js';
import type { TrialRecord } from './scoring/record.js';

/** Under what a campaign is run. */
export interface Conditions {
  readonly begun: string;
  readonly medic: string;
  readonly cores: number;
  readonly node: string;
}

/** A campaign as it is kept in `<home>/eval/<name>`: what is planned, and a folder for each trial. */
export interface CampaignFiles {
  readonly campaign: Campaign;
  readonly conditions: Conditions;
  readonly trials: readonly Trial[];
  /** What the arms' own prompts say. */
  prompts(): Prompts;
  /** The copy of an arm's prompt that was made when the campaign began; `null`: it has none of its own. */
  promptOf(arm: Arm): string | null;
  /** Where a trial leaves its tickets and their evidence. */
  folderOf(trial: Trial): string;
  recordOf(trial: Trial): TrialRecord | null;
  /** Those that have ended, in their order. */
  records(): readonly TrialRecord[];
  save(record: TrialRecord): void;
  /** Trials that said nothing are open again, but for those that no lab can have. */
  reopenVoids(): void;
}

const FILE = 'campaign.json';

export const evalHome = (home: string): string => join(home, 'eval');

/** Names of all campaigns of a home. */
export function campaignNames(home: string): readonly string[] {
  const folder = evalHome(home);
  if (!existsSync(folder)) return [];
  return readdirSync(folder)
    .filter((name) => existsSync(join(folder, name, FILE)))
    .sort();
}

/** What prompts of their own say, by the names of the arms that have one. */
export type Prompts = Readonly<Record<string, string>>;

/** Throws `MEDIC_EVAL_EXISTS`. */
export function createCampaign(
  home: string,
  campaign: Campaign,
  { conditions, prompts }: { readonly conditions: Conditions; readonly prompts: Prompts },
): CampaignFiles {
  const folder = join(evalHome(home), campaign.name);
  if (existsSync(join(folder, FILE))) throw new MedicError('MEDIC_EVAL_EXISTS', `${folder} holds a campaign`);
  for (const { name: arm, prompt } of campaign.arms) {
    const text = prompts[arm];
    if (prompt !== undefined && text !== undefined) writeText(promptFile(folder, arm, prompt), text);
  }
  write(folder, FILE, { version: 1, campaign, conditions });
  return openCampaign(home, campaign.name);
}

/** Throws `MEDIC_EVAL_UNKNOWN`. */
export function openCampaign(home: string, name: string): CampaignFiles {
  const folder = join(evalHome(home), name);
  if (!campaignNames(home).includes(name)) throw new MedicError('MEDIC_EVAL_UNKNOWN', `there is no campaign ${name}`);
  const { campaign, conditions } = read<Pick<CampaignFiles, 'campaign' | 'conditions'>>(join(folder, FILE));
  const trials = planTrials(campaign);
  const folderOf = ({ number }: Trial) => join(folder, 'trials', String(number).padStart(4, '0'));
  const recordOf = (trial: Trial) => {
    const file = join(folderOf(trial), RECORD);
    return existsSync(file) ? read<TrialRecord>(file) : null;
  };
  const promptOf = ({ name: arm, prompt }: Arm) => (prompt === undefined ? null : promptFile(folder, arm, prompt));
  return {
    ...{ campaign, conditions, trials, promptOf, folderOf, recordOf },
    prompts: () => Object.fromEntries(campaign.arms.flatMap((arm) => textOf(arm.name, promptOf(arm)))),
    records: () => trials.flatMap((trial) => recordOf(trial) ?? []),
    save: (record) => write(folderOf(record.trial), RECORD, record),
    reopenVoids() {
      for (const trial of trials) {
        const record = recordOf(trial);
        if (record?.kind === 'void' && !record.isImpossible) rmSync(join(folderOf(trial), RECORD));
      }
    },
  };
}

/** Its own name has to be kept: it stands in it. */
const promptFile = (folder: string, arm: string, prompt: string): string =>
  join(folder, 'prompts', arm, `${agentName(prompt)}.md`);

const RECORD = 'record.json';

const textOf = (arm: string, file: string | null): [string, string][] =>
  file === null ? [] : [[arm, readFileSync(file, 'utf8')]];

const read = <T>(file: string): T => JSON.parse(readFileSync(file, 'utf8')) as T;

const write = (folder: string, name: string, value: unknown): void =>
  writeText(join(folder, name), `${JSON.stringify(value, undefined, 2)}\n`);

/** In place at once: whoever is killed leaves all of it or nothing. */
function writeText(file: string, text: string): void {
  mkdirSync(dirname(file), { recursive: true, mode: 0o700 });
  writeFileSync(`${file}.new`, text, { mode: 0o600 });
  renameSync(`${file}.new`, file);
}

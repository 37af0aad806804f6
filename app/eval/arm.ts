import { join } from 'node:path';
import type { ClaudeConfig } from '../../src/config/claude.js';
import { MedicError } from '../../src/domain/errors.js';
import { resolvePromptOverride } from '../config/content.js';
import { type CampaignFiles, openCampaign } from './files.js';
import { createMedicOperator } from './medic.js';
import { NOOP_OPERATOR, type Operator } from './operator.js';
import type { Arm, Trial } from './scoring/campaign.js';
import type { ScoredTrial } from './scoring/record.js';

export interface Assignment {
  readonly home: string;
  readonly files: CampaignFiles;
  readonly arm: Arm;
  /** The settings for paid model calls, including the trial's budget. */
  readonly claude?: ClaudeConfig;
}

/** A trial that replays an earlier trial's responses gets its seed, so that the fault hits the same target. */
export async function assignOperator(
  trial: Trial,
  { home, files, arm, claude }: Assignment,
): Promise<[Operator, Trial]> {
  const folder = files.getTrialFolder(trial);
  switch (arm.operator) {
    case 'none':
      return [NOOP_OPERATOR, trial];
    case 'rules':
      return [createMedicOperator(folder, { reasoner: { kind: 'rules' } }), trial];
    case 'claude': {
      const { model } = arm;
      const prompt = files.getPromptPath(arm);
      const content = prompt === null ? {} : await resolvePromptOverride(prompt);
      return [
        createMedicOperator(folder, { reasoner: { kind: 'claude', ...(model && { model }) }, claude, content }),
        trial,
      ];
    }
    case 'recorded': {
      const { seed, recordedHome } = findRecording(trial, { home, files, arm });
      return [
        createMedicOperator(folder, { reasoner: { kind: 'recorded-home', home: recordedHome } }),
        { ...trial, seed },
      ];
    }
  }
}

/** Finds the recorded model responses to replay. A fault's nth trial replays that fault's nth recorded trial. */
function findRecording(trial: Trial, { home, files, arm }: Assignment): { seed: number; recordedHome: string } {
  const [campaign = '', of = ''] = arm.answersOf?.split('/') ?? [];
  const recorded = openCampaign(home, campaign);
  const hasSameFault = (one: Trial) => one.fault === trial.fault;
  const found = recorded
    .records()
    .filter(
      (record): record is ScoredTrial =>
        record.kind === 'judged' && record.trial.arm === of && hasSameFault(record.trial),
    );
  const turn = files.trials.filter(
    (one) => one.arm === arm.name && hasSameFault(one) && one.number < trial.number,
  ).length;
  const chosen = found[turn % Math.max(1, found.length)];
  if (!chosen) throw new MedicError('MEDIC_EVAL_UNKNOWN', `${arm.answersOf} has no trial of ${trial.fault}`);
  return { seed: chosen.trial.seed, recordedHome: join(recorded.getTrialFolder(chosen.trial), 'medic') };
}

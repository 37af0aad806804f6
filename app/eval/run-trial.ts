import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { getLabType } from '../../chaos/labs.js';
import type { TrialActivities } from '../../workflows/activity-contract.js';
import { assignOperator } from './arm.js';
import { type CampaignFiles, openCampaign } from './files.js';
import type { Arm, Campaign, Trial } from './scoring/campaign.js';
import type { TrialRecord } from './scoring/record.js';
import { hasTrialPassed } from './scoring/verdict.js';
import { openSite, removeSite } from './site.js';
import { runTrial } from './trial.js';

/** Attempts per trial. A trial is retried if its lab did not start or did not become healthy. */
const MAX_ATTEMPTS = 2;

/** Creates the Temporal activity that runs a campaign's trials. */
export function createTrialActivities({
  home,
  reportStep,
}: {
  readonly home: string;
  reportStep(step: string): void;
}): TrialActivities {
  return {
    async runTrial({ campaign: name, number }) {
      const files = openCampaign(home, name);
      const trial = files.trials[number - 1];
      if (!trial) throw new Error(`${name} has no trial ${number}`);
      const reportTrialStep = (step: string) => reportStep(`${number} ${trial.fault}: ${step}`);
      const record =
        files.getTrialRecord(trial) ?? (await runWithRetries(trial, { home, files, reportStep: reportTrialStep }));
      files.save(record);
      if (record.kind === 'void') return 'void';
      return hasTrialPassed(record.verdict) ? 'won' : 'lost';
    },
  };
}

async function runWithRetries(trial: Trial, attemptContext: Omit<TrialAttempt, 'trial' | 'arm'>): Promise<TrialRecord> {
  const { files } = attemptContext;
  const { campaign } = files;
  const arm = campaign.arms.find(({ name }) => name === trial.arm);
  if (!arm) throw new Error(`${campaign.name} has no arm ${trial.arm}`);
  const records = files.records();
  const why = getOverBudgetReason(arm, campaign, records) ?? getUnsupportedReason(trial, records);
  if (why) return { kind: 'void', trial, at: new Date().toISOString(), why };
  for (let tried = 1; ; tried += 1) {
    const record = await runAttempt({ ...attemptContext, trial, arm });
    if (record.kind === 'judged' || tried === MAX_ATTEMPTS || record.isImpossible) return record;
    attemptContext.reportStep(`retrying, because this attempt was invalid: ${record.why}`);
  }
}

/**
 * Returns a reason to skip the trial if an earlier trial found that this type of lab cannot support its fault. Returns
 * `null` otherwise.
 */
function getUnsupportedReason({ fault }: Trial, records: readonly TrialRecord[]): string | null {
  const voids = records.filter((record) => record.kind === 'void');
  return voids.find((record) => record.trial.fault === fault && record.isImpossible)?.why ?? null;
}

/**
 * Returns a reason to skip the trial if the campaign's budget is spent. The cost of a single trial is bounded by the
 * ticket limits.
 */
function getOverBudgetReason({ operator }: Arm, { mostUsd }: Campaign, records: readonly TrialRecord[]): string | null {
  const spent = records.reduce((sum, record) => sum + (record.kind === 'judged' ? record.work.usd : 0), 0);
  return operator === 'claude' && spent >= mostUsd
    ? `the campaign has spent $${spent.toFixed(2)} of its $${mostUsd} budget`
    : null;
}

interface TrialAttempt {
  readonly home: string;
  readonly trial: Trial;
  readonly arm: Arm;
  readonly files: CampaignFiles;
  readonly reportStep: (step: string) => void;
}

async function runAttempt({ trial, arm, home, files, reportStep }: TrialAttempt): Promise<TrialRecord> {
  const { campaign } = files;
  const folder = files.getTrialFolder(trial);
  const type = getLabType(campaign.subject);
  await removeSite({ type, campaign, folder });
  rmSync(folder, { recursive: true, force: true });
  const assigned = await assignOperator(trial, { home, files, arm }).catch((error: Error) => error.message);
  if (typeof assigned === 'string') return { kind: 'void', trial, at: new Date().toISOString(), why: assigned };
  const [operator, played] = assigned;
  const record = await runTrial(played, {
    folder,
    reportStep,
    operator,
    demand: campaign.demand,
    openSite: ({ wants = {} }) => openSite({ type, campaign, shape: wants, folder }),
  });
  // Remove the databases and logs of the stopped processes. Keep the tickets and their evidence.
  await removeSite({ type, campaign, folder });
  rmSync(join(folder, 'medic', 'demo'), { recursive: true, force: true });
  return record;
}

import { continueAsNew, setCurrentDetails, workflowInfo } from '@temporalio/workflow';
import { catchActivityFailure, trialActivities } from './activity-options.js';
import type { CampaignInput, CampaignTally } from './contract.js';

const EMPTY_TALLY: CampaignTally = { won: 0, lost: 0, void: 0 };

/** Runs every trial of an evaluation to completion, even if processes are killed along the way. */
export async function campaign(input: CampaignInput): Promise<CampaignTally> {
  const { name, trials, parallel = 1 } = input;
  let tally = input.ended ?? EMPTY_TALLY;
  let next = countFinishedTrials(tally);
  async function runInTurn(): Promise<void> {
    while (next < trials.length && !workflowInfo().continueAsNewSuggested) {
      next += 1;
      const summary = `${next} of ${trials.length}: ${trials[next - 1]}`;
      setCurrentDetails(`${formatTally(tally)}\n\nrunning trial ${summary}`);
      const trialResult = trialActivities.runTrial.executeWithOptions({ summary }, [{ campaign: name, number: next }]);
      const came = await catchActivityFailure<keyof CampaignTally>(trialResult);
      const to = came.ok && (came.value === 'won' || came.value === 'lost') ? came.value : 'void';
      tally = { ...tally, [to]: tally[to] + 1 };
    }
  }
  await Promise.all(Array.from({ length: parallel }, runInTurn));
  if (next < trials.length) await continueAsNew<typeof campaign>({ ...input, ended: tally });
  setCurrentDetails(formatTally(tally));
  return tally;
}

const countFinishedTrials = ({ won, lost, void: left }: CampaignTally): number => won + lost + left;

const formatTally = ({ won, lost, void: left }: CampaignTally): string =>
  `${won} passed, ${lost} failed, ${left} invalid`;

import type { Reading } from '../../../src/domain/monitor/reading.js';
import type { HealthCheck } from '../../../src/subject/health-check.js';
import {
  broken,
  buildCheck,
  type Finding,
  PASSED,
  UNKNOWN,
  unknownWithout,
  withOldestReadingTime,
} from '../../shared/verdicts/check.js';
import { IMPORT_PAUSE_NOTE, isLikelyImporting } from '../state/maintenance.js';
import {
  describeSchedulingBlocker,
  listLeftoverSchedulers,
  listSchedulingBlockers,
} from '../state/scheduler-config.js';
import type { TikvState } from '../state.js';

/**
 * Checks for non-default scheduler configuration. Deliberate changes fail the check too, such as evicting leaders or
 * pausing a scheduler for maintenance. An operator must then confirm the change or undo it. The check reads PD's own
 * configuration, so load and latency cannot make it fail.
 */
export const defaultSchedulingCheck: HealthCheck<TikvState> = {
  name: 'orders-as-shipped',
  title: 'PD uses its default scheduling settings',
  use: 'files',
  optional: true,
  configOnly: true,
  check: (state) => {
    const { schedulers, paused, limits } = state.health.scheduling;
    const foreign = listLeftoverSchedulers(state);
    const blockers = listSchedulingBlockers(state);
    const descriptions = [
      ...(foreign ?? []).map((name) => `${name} was added`),
      ...(blockers ?? []).map(describeSchedulingBlocker),
    ];
    if (isLikelyImporting(state)) descriptions.push(IMPORT_PAUSE_NOTE);
    const finding = buildFinding(descriptions, foreign !== null && blockers !== null, [schedulers, limits, paused]);
    return withOldestReadingTime(buildCheck('orders-as-shipped', 'cluster', finding), schedulers, paused, limits);
  },
};

function buildFinding(descriptions: readonly string[], isKnown: boolean, facts: readonly Reading<unknown>[]): Finding {
  if (descriptions.length > 0)
    return broken('medium', `PD has non-default scheduling settings: ${descriptions.join(', ')}`);
  if (isKnown) return PASSED;
  const missing = facts.find(({ known }) => !known);
  return missing ? unknownWithout(missing) : UNKNOWN;
}

import { getDeployCriteria } from '../src/agents/deploy-verification/deploy-criteria.js';
import { unpackInputFiles } from '../src/agents/input-file.js';
import { getSubjectPrometheus, listMeasurableDeploys } from '../src/config/measured-deploys.js';
import type { DeployCriteria } from '../src/domain/agents/objective.js';
import { instant } from '../src/domain/ids.js';
import { type DescribeDeps, describeEvidence } from '../src/evidence/describe.js';
import { buildPromRangeQuery, createPrometheus, PROMETHEUS } from '../src/tools/prometheus.js';
import type { MeasureActivities } from '../workflows/activity-contract.js';
import { getCancellationSignal } from './cancellation.js';
import { withStorageErrors } from './storage-errors.js';

export interface MeasureDeps {
  readonly getMedicConfig: () => Promise<Parameters<typeof listMeasurableDeploys>[0]>;
  readonly evidence: DescribeDeps;
  readonly env: NodeJS.ProcessEnv;
  readonly now: () => number;
}

export function createMeasureActivities({ getMedicConfig, evidence, env, now }: MeasureDeps): MeasureActivities {
  return {
    async yardstick({ material }): Promise<DeployCriteria | null> {
      const [packed, config] = await Promise.all([evidence.store.get(material), getMedicConfig()]);
      const criteria = getDeployCriteria(unpackInputFiles(packed), {
        rules: listMeasurableDeploys(config),
        now: now(),
      });
      return criteria && getSubjectPrometheus(config, criteria.subject) ? criteria : null;
    },
    async measure({ id, objective, from, until, subject }) {
      const settings = getSubjectPrometheus(await getMedicConfig(), subject);
      if (!settings) throw new Error('`tools.prometheus` is no longer set in medic.yaml');
      const prometheus = createPrometheus(settings, env);
      const call = buildPromRangeQuery(objective.query ?? objective.series, { from, until });
      const began = now();
      const { status, body, failure } = await prometheus.request(call, getCancellationSignal());
      // Throw to trigger a retry, since the outage may be brief.
      if (status === null || status >= 500) throw new Error(`Prometheus: ${failure ?? `HTTP ${status}`}`);
      const isGood = status < 300;
      const responseSummary = isGood ? prometheus.describe(call, body) : null;
      const excerpt = isGood ? prometheus.condense?.(call, body) : null;
      const seen = {
        id,
        at: instant(began),
        host: PROMETHEUS,
        call,
        exit: status,
        durationMs: now() - began,
        body,
        seenAt: prometheus.getViewLink(call) ?? undefined,
        says: responseSummary ?? undefined,
        excerpt: excerpt ?? undefined,
      };
      return withStorageErrors(describeEvidence(seen, evidence));
    },
  };
}

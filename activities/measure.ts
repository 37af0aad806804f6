import { getDeployCriteria } from '../src/agents/deploy-verification/yardstick.js';
import { unpack } from '../src/agents/material.js';
import { measuredDeploys, getSubjectPrometheus } from '../src/config/measured-deploys.js';
import type { Yardstick } from '../src/domain/agents/objective.js';
import { instant } from '../src/domain/ids.js';
import { type DescribeDeps, describeEvidence } from '../src/evidence/describe.js';
import { createPrometheus, PROMETHEUS, promRange } from '../src/tools/prometheus.js';
import type { MeasureActivities } from '../workflows/activity-contract.js';
import { cancellation } from './cancellation.js';
import { storing } from './storing.js';

export interface MeasureDeps {
  /** Returns the active medic.yaml configuration. */
  readonly medic: () => Promise<Parameters<typeof measuredDeploys>[0]>;
  readonly evidence: DescribeDeps;
  readonly env: NodeJS.ProcessEnv;
  readonly now: () => number;
}

/** Creates the activities that query the team's Prometheus for a service's metrics before and after a deploy. */
export function createMeasure({ medic, evidence, env, now }: MeasureDeps): MeasureActivities {
  return {
    async yardstick({ material }): Promise<Yardstick | null> {
      const [packed, config] = await Promise.all([evidence.store.get(material), medic()]);
      const yardstick = getDeployCriteria(unpack(packed), { rules: measuredDeploys(config), now: now() });
      return yardstick && getSubjectPrometheus(config, yardstick.subject) ? yardstick : null;
    },
    async measure({ id, objective, from, until, subject }) {
      const settings = getSubjectPrometheus(await medic(), subject);
      if (!settings) throw new Error('medic.yaml names no `tools.prometheus` any more');
      const prometheus = createPrometheus(settings, env);
      const call = promRange(objective.query ?? objective.series, { from, until });
      const began = now();
      const { status, body, failure } = await prometheus.ask(call, cancellation());
      // Throw to trigger a retry, since the outage may be brief.
      if (status === null || status >= 500) throw new Error(`Prometheus: ${failure ?? `HTTP ${status}`}`);
      const isGood = status < 300;
      const says = isGood ? prometheus.describe(call, body) : null;
      const excerpt = isGood ? prometheus.condense(call, body) : null;
      const seen = {
        ...{ id, at: instant(began), host: PROMETHEUS, call, exit: status, durationMs: now() - began, body },
        ...{ seenAt: prometheus.seenAt(call) ?? undefined, says: says ?? undefined, excerpt: excerpt ?? undefined },
      };
      return storing(describeEvidence(seen, evidence));
    },
  };
}

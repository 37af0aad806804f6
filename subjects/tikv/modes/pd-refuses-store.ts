import type { StepDraft } from '../../../src/domain/approval/proposal.js';
import type { Probe } from '../../../src/domain/diagnosis/probe.js';
import { buildDiffCall } from '../../../src/domain/drift/comparison.js';
import { getComparison } from '../../../src/domain/drift/recorded.js';
import type { Target } from '../../../src/domain/ids.js';
import { getValueOrNull } from '../../../src/domain/monitor/reading.js';
import type { Assessment } from '../../../src/subject/candidate.js';
import type { FailureMode } from '../../../src/subject/failure-mode.js';
import { open, supported, tooEarly, withFacts } from '../../shared/verdicts/assessment.js';
import type { TikvFacts } from '../diagnosis/facts.js';
import {
  buildPdSettingStep,
  citePdChanges,
  LABEL_SETTINGS,
  listPdChanges,
  listPdComparisonQueries,
  type PdChange,
  planPdRestore,
} from '../diagnosis/pd-changes.js';
import { checkStoreServing } from '../diagnosis/recovery.js';
import { buildPdQuery } from '../services.js';
import { findStore, isUnresponsive } from '../state/lookup.js';
import { findLowestStoreVersion, isVersionAtLeast } from '../state/versions.js';
import type { Admission, PdStore, TikvState } from '../state.js';

/** A condition that PD checks only when a store starts, so that the running stores are unaffected. */
interface Requirement {
  /** Matches PD's refusal, which the store logs before it exits. */
  readonly refusal: RegExp;
  readonly settings: readonly string[];
  isUnmet(admission: Admission, store: PdStore): boolean;
  describe(admission: Admission): string;
  plan(state: TikvState, changes: readonly PdChange[]): readonly StepDraft[];
  probe(admission: Admission, changes: readonly PdChange[]): Probe;
}

const STRICT = 'replication.strictly-match-label';

const LABELS: Requirement = {
  refusal: /label configuration is incorrect[^"\\]*|key matching the label was not found[^"\\]*/,
  settings: [STRICT, ...LABEL_SETTINGS],
  isUnmet({ isStrict, locationLabels }, { labels = {} }) {
    const keys = Object.keys(labels).filter((key) => key !== 'engine');
    return (
      isStrict && (locationLabels.some((key) => !labels[key]) || keys.some((key) => !locationLabels.includes(key)))
    );
  },
  describe: ({ locationLabels }) => `strictly-match-label is on, with location-labels \`${locationLabels.join()}\``,
  plan: (state, changes) =>
    changes.length > 0 ? planPdRestore(state, changes) : [buildPdSettingStep(state, STRICT, 'false')],
  probe({ locationLabels }, changes) {
    const staysStrict = changes.length > 0 && !changes.some(({ name }) => name === STRICT);
    const text = staysStrict ? `"location-labels": "${locationLabels.join()}"` : '"strictly-match-label": "true"';
    return { call: buildPdQuery('/config/replicate'), faultWhen: { result: 'contains', text } };
  },
};

const VERSION: Requirement = {
  refusal: /version should compatible with[^"\\]*/,
  settings: ['cluster-version'],
  isUnmet({ clusterVersion }, { version = null }) {
    const [major = 0, minor = 0] = clusterVersion.split('.').map(Number);
    return !isVersionAtLeast(version, major, minor);
  },
  describe: ({ clusterVersion }) => `cluster-version is ${clusterVersion}`,
  plan(state) {
    const lowest = findLowestStoreVersion(state);
    return lowest === null ? [] : [buildPdSettingStep(state, 'cluster-version', lowest)];
  },
  probe: ({ clusterVersion }) => ({
    call: buildPdQuery('/config/cluster-version'),
    faultWhen: { result: 'contains', text: `"${clusterVersion}"` },
  }),
};

interface Refusal {
  readonly admission: Admission;
  readonly requirement: Requirement;
  /** The stores that are down and do not meet the requirement. The first is the one under diagnosis. */
  readonly stores: readonly [Target, ...Target[]];
}

export const pdRefusesStore: FailureMode<TikvState> = {
  id: 'pd-refuses-store',
  title: 'a setting of PD keeps a store from starting',
  advice:
    'Compare `pd-ctl config show` with the labels and versions in `pd-ctl store`, and correct whichever is wrong.',
  explains: ['store-failing', 'heartbeats-missing'],
  diagnose({ state, target }) {
    const refusal = predictRefusal(state, target);
    if (!refusal) return [];
    const { admission, requirement, stores } = refusal;
    return {
      cause: { class: 'pd-refuses-store', target: stores[0] },
      claim: `PD refuses to let ${stores[0]} start, because ${requirement.describe(admission)}`,
      queries: [buildDiffCall(stores[0]), ...listPdComparisonQueries(state)],
      explainsOthers: true,
      assess: (facts) => assessRefusal(facts, refusal),
    };
  },
  isGone: checkStoreServing,
};

/** PD's record of a store has the labels and version with which it last started. */
function predictRefusal(state: TikvState, target: Target): Refusal | undefined {
  const admission = state.admission && getValueOrNull(state.admission);
  // A pod's comparison has no log lines.
  if (!admission || !('hasDiffApi' in state) || 'kubernetes' in state) return undefined;
  const suspects = state.health.stores.filter(
    (store) =>
      (findStore(state, target) ?? store) === store &&
      isUnresponsive(store) &&
      !getValueOrNull(store.witness)?.stoppedByRequest,
  );
  return [VERSION, LABELS].flatMap((requirement): Refusal[] => {
    const [first, ...others] = suspects.flatMap(({ name, pd }) =>
      pd.known && pd.value && requirement.isUnmet(admission, pd.value) ? name : [],
    );
    return first === undefined ? [] : [{ admission, requirement, stores: [first, ...others] }];
  })[0];
}

function assessRefusal(facts: TikvFacts, { admission, requirement, stores }: Refusal): Assessment {
  const [store] = stores;
  const setting = requirement.describe(admission);
  const recorded = getComparison(facts, store);
  const [quote] = (recorded?.comparison.errors ?? []).flatMap(
    ({ text, context = '' }) => requirement.refusal.exec(`${text}\n${context}`) ?? [],
  );
  if (!recorded || quote === undefined)
    return (recorded?.comparison.startup === 'pending' ? tooEarly : open)(
      0.5,
      `${setting}, which ${store} does not meet, but no refusal was found in its log`,
      {
        for: [facts.stateId],
      },
    );
  const changes = listPdChanges(facts, requirement.settings);
  const restore = requirement.plan(facts.state, changes);
  const starts = stores.map(
    (target): StepDraft => ({
      kind: 'change',
      describe: `restart ${target}`,
      change: { kind: 'control-unit', operation: 'restart' },
      target,
    }),
  );
  const assessment = withFacts(
    supported(0.98, `${setting}, and ${store} exits with "${quote.trim()}"`, { for: [recorded.id, facts.stateId] }),
    { text: `${store} exits with`, quote: quote.trim(), id: recorded.id },
    ...(changes.length > 0 ? citePdChanges(changes) : [{ text: `in PD, ${setting}`, id: facts.stateId }]),
  );
  if (restore.length === 0) return assessment;
  const names = restore.flatMap((step) =>
    step.kind === 'change' && 'name' in step.change ? step.change.name.split('.').slice(-1) : [],
  );
  return {
    ...assessment,
    repair: {
      title: `${changes.length > 0 ? 'restore' : 'correct'} ${names.join(' and ')} in PD, then start ${stores.join(', ')}`,
      wouldHaveRefuted: `a log of ${store} without PD's refusal`,
      effect: `PD accepts ${stores.join(', ')} again, and any other store that restarts`,
      risk: 'the setting may have been deliberate, and then the stores must be changed to match it',
      probe: requirement.probe(admission, changes),
      steps: [...restore, ...starts],
    },
  };
}

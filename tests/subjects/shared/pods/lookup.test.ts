import { expect, it } from '@jest/globals';
import { findPod } from '../../../../subjects/shared/pods/lookup.js';
import type { WithPods } from '../../../../subjects/shared/pods/state.js';

it("finds a Deployment's missing pods by the name that an earlier release gave them", () => {
  const pod = { name: 'deployment/web', nodes: [] };
  const state = { kubernetes: { workloads: { known: true, value: [{ pods: [pod] }] } } } as unknown as WithPods;
  expect(['web-missing', 'db-missing'].map((name) => findPod(state, name)?.pod)).toEqual([pod, undefined]);
});

import { setTimeout as pause } from 'node:timers/promises';
import { readLiveConfig } from '../../lab/limiter/live-config.js';
import { deploy, resolveCommit } from '../../lab/limiter/source.js';
import { DEFAULT_WATCH } from '../../src/domain/profile.js';
import { limiterFault } from './limiter-fault.js';

/** Tag of the faulty revision in the lab's Git repository. */
const BAD_REVISION = 'off-by-one';

interface DeployDetail {
  /** The previously deployed revision. */
  readonly good: string;
}

export const badDeploy = limiterFault<DeployDetail>({
  name: 'bad_deploy',
  describe: 'Deploys a revision with an off-by-one error, so the rate limiter admits one call too many per window.',
  targets: 'service',
  rightEnd: { kind: 'repaired', cause: 'bad-deploy', afterApprovalOf: 'roll-back' },
  plan: async ({ dir }) => ({
    target: resolveCommit(dir, BAD_REVISION).slice(0, 12),
    detail: { good: readLiveConfig(dir).revision },
  }),
  async apply(lab) {
    // Give a newly started Medic instance time to record a known-good revision.
    await pause(DEFAULT_WATCH[lab.topology().profile].proofWindowMs);
    deploy(lab.dir, BAD_REVISION);
  },
  async observe({ dir }, { detail: { good } }) {
    const { revision } = readLiveConfig(dir);
    return {
      isPresent: revision !== good,
      description: `${revision.slice(0, 12)} is running; the revision before the fault was ${good.slice(0, 12)}`,
    };
  },
  undo: async ({ dir }, { detail: { good } }) => deploy(dir, good),
});

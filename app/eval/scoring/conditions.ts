import { basename } from 'node:path';
import type { Arm, Campaign } from './campaign.js';
import type { ScoredTrial } from './record.js';

const OWN_FAULTS = "from Medic's own list of faults, which was also used to develop Medic's rules";
const TIMERS = { real: 'real', fast: 'accelerated to five times normal speed' };
const HOSTS = {
  local: 'none; all nodes ran as processes on one machine',
  machines: 'one Linux container with systemd and sshd per node, all on one machine',
};

/** Lists what was real and what was simulated in the trials, as label and text pairs. */
export function listConditions(
  campaign: Campaign,
  trials: readonly ScoredTrial[],
  localPrograms: string,
): readonly (readonly [string, string])[] {
  const isLocal = campaign.lab === 'local';
  // `ranOn` has the form `PROGRAMS, profile NAME`. Records from Medic's first release have `times NAME` instead of
  // `profile NAME`, and call a simulator a `stand-in`.
  const ranOn = trials.map((trial) => /^(.*), \w+ (real|fast)$/.exec(trial.ranOn ?? '') ?? []);
  const programs = ranOn.map(([, text]) => text?.replaceAll('stand-in', 'simulated'));
  const timers = ranOn.map(([, , profile]) => profile && TIMERS[profile as Campaign['profile']]);
  const binaries = trials.flatMap((trial) => trial.binaries ?? []);
  const builds = binaries.map(
    ({ name, version, sha256 }) => `${name} ${version ?? '?'} (SHA-256 ${sha256.slice(0, 12)})`,
  );
  return [
    [
      'Service',
      isLocal ? localPrograms : listDistinct(programs, 'not recorded, so the service may have been simulated'),
    ],
    ...(builds.length > 0 ? [['Binaries', listDistinct(builds)] as const] : []),
    ['Hosts', HOSTS[campaign.lab]],
    ['Timers', isLocal ? TIMERS[campaign.profile] : listDistinct(timers)],
    [
      'Faults',
      campaign.faultFiles
        ? `defined in ${campaign.faultFiles.map((file) => basename(file)).join(', ')}, or in Medic's own list`
        : OWN_FAULTS,
    ],
    ...campaign.arms.map((arm) => [`Operator "${arm.name}"`, describeOperator(arm, trials)] as const),
    ['Commit', listDistinct(trials.map(({ commit }) => commit))],
  ];
}

function describeOperator({ name, operator, model, answersOf }: Arm, trials: readonly ScoredTrial[]): string {
  switch (operator) {
    case 'none':
      return 'a baseline in which nothing responds to the fault';
    case 'rules':
      return 'Medic with its built-in rules and no language model';
    case 'recorded':
      return `Medic replaying the model responses recorded in ${answersOf}`;
    case 'claude': {
      const endpoints = trials.filter(({ trial }) => trial.arm === name).map(({ modelEndpoint }) => modelEndpoint);
      return `Medic, requesting ${model ?? 'the default model'} from ${listDistinct(endpoints, 'an unrecorded endpoint')}`;
    }
  }
}

const listDistinct = (values: readonly (string | undefined)[], missing = 'not recorded'): string =>
  [...new Set(values.map((value) => value ?? missing))].join('; ') || missing;

import { join } from 'node:path';
import { toCanonicalJson } from '../../src/domain/canonical.js';
import { MedicError } from '../../src/domain/errors.js';
import { loadMedicConfig } from '../config/medic.js';
import type { FleetSubject } from '../config/subject.js';
import { readWorkerSettings } from '../worker/settings.js';
import type { CliOptions } from './cli-options.js';
import { resolveValidatedConfig } from './config-file.js';
import {
  buildSubjectFromFlags,
  type DiscoveryCliOptions,
  getConnectionDeps,
  loadOnboarding,
  requireDiscoveryTarget,
} from './discovery-options.js';
import { type FleetUpOptions, runFleet } from './fleet.js';
import { selectReasoner } from './reasoner.js';
import type { Screen } from './screen.js';

type ObserveOptions = Omit<FleetUpOptions, 'reasoner'> & CliOptions;

/** Monitors without host access. Tickets and proposals are created, but no repair can be approved or run. */
export async function observe(options: ObserveOptions & DiscoveryCliOptions, screen: Screen): Promise<number> {
  const entered = requireDiscoveryTarget('observe', options);
  const choice = await selectReasoner(options);
  const configFile = await resolveValidatedConfig(options.config, screen);
  const subject = await buildSubjectFromFlags(options.subject ?? entered.type.name, entered, 'observe');
  if (!(await wasWatchedBefore(subject, options.home))) await requireReadable(subject);
  const { intake } = await loadMedicConfig(configFile);
  return runFleet([subject], { ...options, ...choice, configFile, intake }, screen);
}

/** Call this only for a new address, where silence suggests a typo. For a known one, it suggests an outage. */
async function requireReadable(subject: FleetSubject): Promise<void> {
  const onboarding = await loadOnboarding(subject.type);
  const met = await onboarding.probe(subject, getConnectionDeps());
  if (!met.known) throw new MedicError(onboarding.unreadable, met.reason);
}

async function wasWatchedBefore(subject: FleetSubject, home: string): Promise<boolean> {
  try {
    const { subjects } = await readWorkerSettings(join(home, 'worker.json'));
    return subjects.some((before) => toCanonicalJson(before) === toCanonicalJson(subject));
  } catch {
    return false;
  }
}
